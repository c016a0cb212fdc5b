# Entry point: moves this node's queue leaders to other nodes and stops it, so that it can be removed from the cluster.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Move the queue leaders and stop the node
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'stopped', 'node': rabbitmq_former_node}) }}"
