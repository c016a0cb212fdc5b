# Runs the role rabbitmq on hosts of the group `brokers`. Nodes of a new cluster are set up at the same time, because they
# look for each other. Nodes of a running cluster are set up one after another, so that only one is down at a time.
- name: RabbitMQ
  hosts: "{{ 'brokers:&rabbitry_rabbitmq:!rabbitry_member' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars:
    # RabbitMQ starts while other hosts are set up; tasks/wait_for_broker.yml waits for it.
    rabbitmq_wait: false
  tasks:
    - name: Set the broker up
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        # Preflight has checked its variables.
        rolespec_validate: false

- name: RabbitMQ in turn
  hosts: "{{ 'brokers:&rabbitry_rabbitmq:&rabbitry_member' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  serial: 1
  # If a node does not start again, leave the other nodes alone.
  any_errors_fatal: true
  vars:
    rabbitmq_wait: true
  tasks:
    - name: Set the brokers up one after another
      block:
        - name: Set the broker up
          ansible.builtin.include_role:
            name: rabbitry.stack.rabbitmq
            rolespec_validate: false
      rescue:
        - name: Name the hosts that were not changed
          ansible.builtin.import_tasks: ../tasks/go_on_with_next_host.yml

- name: RabbitMQ
  hosts: "{{ 'rabbitry_objects:!rabbitry_rabbitmq' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Declare only the broker's accounts and queues
      ansible.builtin.include_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: topology
        rolespec_validate: false
