# Entry point: removes a node that no longer runs from the cluster and from its queues.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Remove the node from the cluster
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'forgotten', 'node': rabbitmq_former_node}) }}"
