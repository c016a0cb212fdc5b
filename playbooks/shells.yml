# Puts the servers' tools on PATH in the users' shells.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    rabbitry_part: shells

- name: Shells
  hosts: rabbitry_stale:!rabbitry_without_shell_path
  gather_facts: false
  become: true
  tasks:
    - name: Put the tools on PATH
      ansible.builtin.include_role:
        name: rabbitry.stack.shell_path
        # Preflight has checked its variables.
        rolespec_validate: false
