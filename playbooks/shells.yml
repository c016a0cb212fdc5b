# The part of `site` that runs the role shell_path, for a playbook of your own that begins with `validate`.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: shells

- name: Shells
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Put the tools on PATH
      ansible.builtin.import_tasks: tasks/shells.yml
