# Gives log and data of RabbitMQ to root, as a start by sudo does, and starts it as usual.
- name: Take the files away from RabbitMQ
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Stop the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: stopped
    - name: Give the data to root
      ansible.builtin.file:
        path: /var/lib/rabbitmq/mnesia
        state: directory
        recurse: true
        owner: root
        group: root
    - name: Give the log to root
      ansible.builtin.file:
        path: /var/log/rabbitmq/rabbit@localhost.log
        owner: root
        group: root
    - name: Try to start it
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: started
        no_block: true
