# Writes the command line of a worker with a pid file.
- name: A pid file in a directory that is not there
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write start.sh
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/start.sh
        mode: "0644"
        content: |
          /opt/rabbitry/venv/bin/celery -A sample worker --pidfile=/run/celery/worker.pid
