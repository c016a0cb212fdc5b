# Makes an application whose zone is changed between two starts of its beat.
- name: Change the zone of an application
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
        dest: /tmp/rabbitry-trouble/zones.py
        mode: "0644"
        content: |
          import os

          from celery import Celery
          from celery.schedules import crontab

          app = Celery("zones", broker="memory://")
          app.conf.timezone = os.environ["ZONE"]
          app.conf.beat_schedule = {"report": {"task": "report", "schedule": crontab(hour=6, minute=0)}}
    - name: Write its start script
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/zones.sh
        mode: "0755"
        content: |
          cd /tmp/rabbitry-trouble || exit
          for ZONE in UTC Europe/London; do
            export ZONE
            timeout 5 /opt/rabbitry/venv/bin/celery -A zones beat -s /tmp/rabbitry-trouble/schedule --pidfile= 2>&1
          done
          rm -f /tmp/rabbitry-trouble/schedule*
