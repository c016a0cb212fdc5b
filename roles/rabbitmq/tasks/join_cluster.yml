# In a cluster: waits for every node, and adds missing members to quorum queues.
---
- name: Join the cluster and complete its queues
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'joined', 'rebalance': __rabbitmq_has_left_cluster}) }}"
  when: rabbitmq_admin_user | length > 0 and rabbitmq_cluster_nodes | length > 1
