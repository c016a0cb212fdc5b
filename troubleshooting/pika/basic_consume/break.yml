# Writes a program that calls basic_consume as tutorials for pika 0.x do.
- name: Write the program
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
          channel = pika.BlockingConnection(pika.URLParameters("{{ celery_app_broker_url }}")).channel()
          channel.queue_declare("trouble", exclusive=True)
          channel.basic_consume(lambda *_: None, queue="trouble", no_ack=True)
        dest: /tmp/rabbitry-trouble/receive.py
        mode: "0600"
