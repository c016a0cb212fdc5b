# Sends tasks that expire at once. RabbitMQ would give them to a worker that waits, so the workers pause.
- name: Let tasks expire in their queue
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: stopped

    - name: Send them
      ansible.builtin.shell: set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/python -
      args:
        chdir: /opt/rabbitry/current
        stdin: |
          from celery.app.utils import find_app
          app = find_app("sample")
          for number in range(120):
              app.send_task("sample.tasks.add", (number, 1), expires=0.01, queue="math", ignore_result=True)
      changed_when: true

    - name: Start the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: started
