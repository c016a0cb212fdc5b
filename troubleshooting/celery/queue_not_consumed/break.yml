# Makes the running workers stop consuming a queue.
- name: A queue without a consumer
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Cancel its consumers
      ansible.builtin.shell: set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/celery -A sample control cancel_consumer math
      args:
        chdir: /opt/rabbitry/current
      changed_when: true
