# The part of `site` that runs the role backup, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: backups

- name: Backups
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Set the daily backup up
      ansible.builtin.import_tasks: tasks/backups.yml
