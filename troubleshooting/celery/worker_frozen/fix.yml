# Resumes the workers' processes. This has no effect on a process that is not suspended.
- name: Resume the workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Continue their processes
      ansible.builtin.command: pkill -CONT -f "venv/bin/celery -A .* worker "
      changed_when: true
