# Creates guest, makes the broker listen on every address, and writes a client that does not use loopback.
- name: Let guest come from outside
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Listen on every address
      ansible.builtin.lineinfile:
        path: /etc/rabbitmq/rabbitmq.conf
        line: listeners.tcp.2 = 0.0.0.0:5673
    - name: Restart the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: restarted
    - name: Create guest
      ansible.builtin.command: rabbitmqctl add_user guest guest
      changed_when: true
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the program
      ansible.builtin.copy:
        content: |
          import socket
          import pika
          login = pika.PlainCredentials("guest", "guest")
          address = socket.gethostbyname(socket.gethostname())
          pika.BlockingConnection(pika.ConnectionParameters(address, 5673, "app", login))
        dest: /tmp/rabbitry-trouble/guest.py
        mode: "0600"
