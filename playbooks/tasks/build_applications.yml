# Builds each application's release, virtual environment and settings on all of its hosts, without starting a process. The
# release must be importable on every host before running services are changed. A play that comes before the servers says
# `build_before_servers`.
- name: Set the applications up
  ansible.builtin.include_role:
    name: rabbitry.stack.celery_app
    tasks_from: build_for_site
  loop: "{{ wiring_released_apps }}"
  loop_control:
    loop_var: rabbitry_each_app
    label: "{{ rabbitry_each_app.label }}"
  vars:
    wiring_app: "{{ rabbitry_each_app }}"
    celery_app_build_for_site_arguments:
      repairs: "{{ rabbitry_repairs | default(false) and rabbitry_each_app.label not in ansible_facts.rabbitry.replaced | default([]) }}"
      installs_packages: "{{ 'rabbitry_python' not in group_names }}"
      reads_source: "{{ rabbitry_each_app.label not in rabbitry_plan.kept }}"
      keeps_release: "{{ rabbitry_each_app.label in ansible_facts.rabbitry.kept | default([]) }}"
      before_servers: "{{ build_before_servers | default(false) }}"
      in_turn: "{{ 'rabbitry_in_turn' in group_names }}"

- name: Share the import's result with the other hosts
  ansible.builtin.import_tasks: group_by_import.yml
