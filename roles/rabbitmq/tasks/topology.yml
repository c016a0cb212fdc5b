# Entry point for a running broker: only writes its definitions file and declares its objects.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Write the definitions file
  ansible.builtin.import_tasks: definitions_file.yml
  # A container has it from `contained`.
  when: ansible_facts.os_family != 'Container'

- name: Declare accounts and queues
  ansible.builtin.import_tasks: declare_objects.yml
