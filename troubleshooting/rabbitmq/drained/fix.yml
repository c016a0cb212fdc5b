# Puts drained nodes back into service.
- name: Revive the node
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Inspect the host
      rabbitry.stack.preflight:
        alone: true
    - name: Revive the node
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: revive
