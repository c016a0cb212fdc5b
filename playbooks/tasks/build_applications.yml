# Builds each application's release, virtual environment and settings on all of its hosts, without starting a process. The
# release must be importable on every host before running services are changed.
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
    __celery_app_has_packages: "{{ 'rabbitry_python' in group_names }}"
    __celery_app_kept: "{{ rabbitry_each_app.label in rabbitry_plan.kept }}"
    __celery_app_stays: "{{ rabbitry_each_app.label in ansible_facts.rabbitry.kept | default([]) }}"

- name: Share the import's result with the other hosts
  ansible.builtin.import_tasks: group_by_import.yml
