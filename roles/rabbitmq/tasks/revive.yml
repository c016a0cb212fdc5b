# Entry point: puts a drained node, or one whose application is stopped, back into service.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Revive the node if it is drained or stopped
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'revived'}) }}"
