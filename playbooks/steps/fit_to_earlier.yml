# For the way back: fits the stack to what an earlier release said of itself. `rabbitry_pairs` has that release for one host.
# With `rabbitry_earlier` no source is read. The workers are restarted by rollback.yml.
- name: Check everything first
  ansible.builtin.import_playbook: ../validate.yml

- name: Lock the hosts
  ansible.builtin.import_playbook: begin_change.yml
  vars:
    rabbitry_verb: rollback

- name: Earlier settings
  hosts: workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    wiring_app: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | first }}"
  tasks:
    - name: Take the settings of the earlier release
      ansible.builtin.import_role:
        name: rabbitry.stack.celery_app
        tasks_from: take_earlier_report
      when: inventory_hostname in rabbitry_pairs

    - name: Share the import's result with the other hosts
      ansible.builtin.import_tasks: ../tasks/group_by_import.yml

- name: Fit the stack to the release
  ansible.builtin.import_playbook: fit_to_release.yml

- name: Unlock the hosts
  ansible.builtin.import_playbook: end_change.yml
