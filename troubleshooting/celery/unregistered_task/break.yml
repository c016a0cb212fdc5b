# Sends a task by a name that no worker knows.
- name: Send an unregistered task
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Send it
      ansible.builtin.shell: set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/celery -A sample call sample.missing
      args:
        chdir: /opt/rabbitry/current
      changed_when: true
