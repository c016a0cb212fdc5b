# Removes a queue's replica from the last node.
- name: Leave a queue short of a member
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Delete a member
      ansible.builtin.command:
        argv: [rabbitmq-queues, delete_member, --vhost, "{{ stack_vhost }}", "{{ stack_queues | first }}", "{{ rabbitmq_cluster_nodes | last }}"]
      changed_when: true
      run_once: true
