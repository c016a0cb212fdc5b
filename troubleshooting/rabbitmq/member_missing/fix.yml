# Waits for every node, and adds each queue's missing replicas.
- name: Restore the cluster's nodes and replicas
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
        alone: true
    - name: Nodes and queues of the cluster
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: complete_cluster
