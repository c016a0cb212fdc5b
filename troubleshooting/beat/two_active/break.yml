# Starts a beat that ignores the lock.
- name: Start an extra beat
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Start it with a schedule file
      ansible.builtin.command: >-
        systemd-run --unit=trouble-beat --property=User=celery --property=EnvironmentFile=/etc/rabbitry/celery.env
        --property=WorkingDirectory={{ rabbitry_plan.home }}/current
        {{ rabbitry_plan.home }}/venv/bin/celery -A {{ wiring_app.module }} beat --pidfile= -s /tmp/rabbitry-trouble-beat
        -S rabbitry_beat:scheduler
      changed_when: true
