# The page's second fix, which works on every stack: the program uses the application's own credentials.
- name: Log in as the application
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Let the program read its address
      ansible.builtin.copy:
        content: |
          import os, pika
          pika.BlockingConnection(pika.URLParameters(os.environ["CELERY_BROKER_URL"]))
        dest: /tmp/rabbitry-trouble/hello.py
        mode: "0600"
