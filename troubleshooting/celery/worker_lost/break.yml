# Kills a child while it runs a task.
- name: A child that is killed
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write lose.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/lose.py
        mode: "0644"
        content: |
          import os, signal
          from sample.celery import app
          from sample.tasks import slow

          sent = slow.delay(6)
          running = []
          while not running:
              answers = app.control.inspect(timeout=1).active() or {}
              running = [task for tasks in answers.values() for task in tasks if task["id"] == sent.id]
          os.kill(running[0]["worker_pid"], signal.SIGKILL)

    - name: Run it
      ansible.builtin.command: runuser -u celery -- sh -c 'set -a; . /etc/rabbitry/celery.env; cd /tmp/rabbitry-trouble; /opt/rabbitry/venv/bin/python lose.py'
      changed_when: true
