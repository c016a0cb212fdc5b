# Writes the client of pika's first tutorial; the stack stays as it is.
- name: Log in as guest
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the program
      ansible.builtin.copy:
        content: |
          import pika
          pika.BlockingConnection(pika.ConnectionParameters("localhost"))
        dest: /tmp/rabbitry-trouble/hello.py
        mode: "0600"
