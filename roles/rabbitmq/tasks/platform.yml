---
- name: Refuse an unsupported platform
  ansible.builtin.assert:
    that: ansible_facts.os_family in __rabbitmq_platforms
    fail_msg: the role rabbitmq supports {{ __rabbitmq_platforms | join(', ') }}, not `{{ ansible_facts.os_family }}` of host `{{ inventory_hostname }}`
    quiet: true

- name: Load the platform's names and paths
  ansible.builtin.include_vars:
    file: "{{ role_path }}/vars/{{ ansible_facts.os_family }}.yml"
