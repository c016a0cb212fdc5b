# Leaves a PID file with the ID of a running process.
- name: Leave a stale PID file
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        owner: celery
        mode: "0755"
    - name: Write the process ID of the stack's beat, which has no PID file
      ansible.builtin.shell: pgrep -o -u celery -f "venv/bin/celery -A .* beat " > /tmp/rabbitry-trouble/celerybeat.pid
      changed_when: true
