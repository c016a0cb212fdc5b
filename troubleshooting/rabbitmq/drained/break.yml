# Drains the first node.
- name: Drain a node
  hosts: brokers[0]
  gather_facts: false
  become: true
  tasks:
    - name: Drain it
      ansible.builtin.command: rabbitmqctl --script-name=rabbitmq-upgrade drain
      changed_when: true
