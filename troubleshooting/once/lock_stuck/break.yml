# Sends a task and then loses it with its queue, so that its lock is never released.
- name: Lose a task
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Create a virtualenv
      ansible.builtin.command: "{{ ansible_playbook_python | dirname }}/uv venv --python /usr/bin/python3 /tmp/rabbitry-trouble/venv"
      args:
        creates: /tmp/rabbitry-trouble/venv
    - name: Install what the example needs
      ansible.builtin.command: >-
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python "celery[redis]==5.7.0" celery-once six
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Write a program that sends the task
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/once.py
        mode: "0644"
        content: |
          import sys

          import celery
          from celery_once import QueueOnce

          app = celery.Celery("example", broker="memory://")
          if sys.argv[1] != "missing":
              app.conf.ONCE = {
                  "backend": "celery_once.backends.Redis",
                  "settings": {"url": sys.argv[1], "default_timeout": 3600},
              }


          @app.task(base=QueueOnce)
          def bill(customer: int) -> None:
              """Is never run: the queue ends with this process."""


          bill.delay(7)
    - name: Send it
      ansible.builtin.command:
        argv: [/tmp/rabbitry-trouble/venv/bin/python, /tmp/rabbitry-trouble/once.py, "redis://:{{ stack_redis_password }}@127.0.0.1:6379/9"]
      no_log: true
      changed_when: true
