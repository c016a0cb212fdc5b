# Sends the heartbeats of a worker whose clock is two minutes late.
- name: Send heartbeats with a wrong time
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the late worker
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/late.py
        mode: "0644"
        content: |
          import time

          from celery.app.utils import find_app

          app = find_app("sample")
          with app.connection_for_write() as connection:
              events = app.events.Dispatcher(connection, hostname="late@web2")
              while True:
                  events.send("worker-heartbeat", freq=2, timestamp=time.time() - 120)
                  time.sleep(1)
    - name: Start it
      ansible.builtin.command: >-
        systemd-run --unit=trouble-late --property=User=celery --property=EnvironmentFile=/etc/rabbitry/celery.env
        --property=WorkingDirectory=/opt/rabbitry/current
        /opt/rabbitry/venv/bin/python /tmp/rabbitry-trouble/late.py
      changed_when: true
