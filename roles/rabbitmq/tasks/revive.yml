# Entry point: puts a drained node back into service.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Revive the node if it is drained
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'revived'}) }}"
