# Writes a client that asks for a prefetch of the whole channel on a quorum queue.
- name: Write the client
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
          channel.basic_qos(prefetch_count=4, global_qos=True)
          channel.basic_consume(queue="{{ stack_queues[0] }}", on_message_callback=lambda *_: None)
        dest: /tmp/rabbitry-trouble/qos.py
        mode: "0600"
