# Sets a timeout of ten seconds, checked every five, and writes a client that never acknowledges.
- name: Shorten the timeout
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Allow ten seconds
      ansible.builtin.lineinfile:
        path: /etc/rabbitmq/rabbitmq.conf
        regexp: ^consumer_timeout
        line: consumer_timeout = 10000
    - name: Restart the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: restarted
    - name: Check the timeout every five seconds
      ansible.builtin.command: rabbitmqctl eval 'application:set_env(rabbit, channel_tick_interval, 5000).'
      changed_when: true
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
          channel.basic_publish("", "trouble", b"held")
          channel.basic_consume(queue="trouble", on_message_callback=lambda *_: None)
          channel.start_consuming()
        dest: /tmp/rabbitry-trouble/hold.py
        mode: "0600"
