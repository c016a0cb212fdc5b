# Adds a line to rabbitmq.conf that no version knows.
- name: Break the configuration
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Add an unknown key
      ansible.builtin.lineinfile:
        path: /etc/rabbitmq/rabbitmq.conf
        line: nonsense.key = 1
    - name: Try to start it again
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: restarted
        no_block: true
