# Fits the stack to what an earlier release said of itself; go_back.yml then restarts the workers. With `rabbitry_earlier` no source is read.
# `rabbitry_pairs` has that release for one host; without it, it is the one before this run.
- name: Earlier settings
  hosts: "{{ 'workers:scheduler:dashboard' | rabbitry.stack.known_groups(groups, rabbitry_among | default('')) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Take the settings of the earlier release
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: take_earlier_report
      when: inventory_hostname in rabbitry_pairs | default(ansible_play_hosts[:1])

    - name: Share the import's result with the other hosts
      ansible.builtin.import_tasks: ../tasks/group_by_import.yml

- name: Fit the stack to the release
  ansible.builtin.import_playbook: fit_to_release.yml
