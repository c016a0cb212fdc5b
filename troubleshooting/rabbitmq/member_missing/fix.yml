# Waits for every node, and gives each queue the members that it lacks.
- name: Bring the cluster together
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
