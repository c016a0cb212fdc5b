# Creates the virtual host, its queues and permissions again.
- name: Definitions
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Let the node read the declared definitions
      ansible.builtin.command: "rabbitmqctl import_definitions {{ wiring_layout.prefix }}/etc/rabbitmq/definitions.json"
      changed_when: true

- name: Services
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Start what ended
      rabbitry.stack.services:
        state: started

# They try again by themselves, but after up to half a minute.
- name: Workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Let the workers connect now
      rabbitry.stack.services:
        state: restarted
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
