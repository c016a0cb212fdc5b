# Writes an application whose `apply_async` returns no task ID, as celery_once does.
- name: Schedule a task that is never queued
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the application
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/once.py
        mode: "0644"
        content: |
          from celery import Celery, Task, states
          from celery.result import EagerResult

          app = Celery("once", broker="memory://")


          class Once(Task):
              def apply_async(self, *args, **kwargs):
                  return EagerResult(None, None, states.REJECTED)


          @app.task(base=Once)
          def report():
              pass


          app.conf.beat_schedule = {"report": {"task": "once.report", "schedule": 1.0}}
    - name: Write its start script
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/once.sh
        mode: "0755"
        content: |
          cd /tmp/rabbitry-trouble || exit
          timeout 6 /opt/rabbitry/venv/bin/celery -A once beat -l DEBUG -s /tmp/rabbitry-trouble/schedule --pidfile= 2>&1
