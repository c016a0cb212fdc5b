---
- name: Refuse an unsupported platform
  ansible.builtin.assert:
    that: ansible_facts.os_family in __redis_platforms
    fail_msg: the role redis supports {{ __redis_platforms | join(', ') }}, not `{{ ansible_facts.os_family }}` (host `{{ inventory_hostname }}`)
    quiet: true

- name: Refuse an empty password
  ansible.builtin.assert:
    that: redis_password | length > 0
    fail_msg: the variable redis_password is empty (host `{{ inventory_hostname }}`)
    quiet: true

- name: Load the platform's names and paths
  ansible.builtin.import_tasks: names.yml
