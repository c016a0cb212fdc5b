# Gives the running brokers their declared accounts, permissions, virtual hosts and queues again. Nothing restarts.
- name: Definitions
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Import the declared definitions
      ansible.builtin.command: "rabbitmqctl import_definitions {{ wiring_layout.prefix }}/etc/rabbitmq/definitions.json"
      changed_when: true
