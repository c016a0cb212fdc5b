# The part of `site` that runs the roles watch and monitoring, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: watch

- name: Watcher
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Start the watcher
      ansible.builtin.import_tasks: tasks/watch.yml
