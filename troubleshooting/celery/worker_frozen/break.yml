# Suspends a worker's main process with SIGSTOP; its children keep running.
- name: Suspend a worker
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop its process
      ansible.builtin.command: pkill -STOP -o -f "venv/bin/celery -A .* worker "
      changed_when: true
