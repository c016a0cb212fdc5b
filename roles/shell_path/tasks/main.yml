---
- name: Refuse unsupported platforms
  ansible.builtin.assert:
    that: ansible_facts.os_family in __shell_path_platforms
    fail_msg: >-
      the role shell_path supports {{ __shell_path_platforms | join(', ') }},
      not `{{ ansible_facts.os_family }}` of host `{{ inventory_hostname }}`
    quiet: true

- name: Load the platform's names and paths
  ansible.builtin.include_vars: "{{ ansible_facts.os_family }}.yml"

- name: Put the tools on PATH
  rabbitry.stack.shell_path:
    owner: shell_path
    state: "{{ shell_path_state }}"
    directories: "{{ shell_path_directories + shell_path_more_directories }}"
    front: "{{ shell_path_front }}"
    file: "{{ __shell_path_file if shell_path_system | bool else '' }}"
    file_format: "{{ __shell_path_file_format }}"
    file_group: "{{ __shell_path_file_group }}"
    users: "{{ shell_path_users }}"
    asking: "{{ __shell_path_asking | default([]) }}"
    bash_login: "{{ __shell_path_bash_login }}"
