# Stops the worker that root started.
- name: Stop the worker that runs as root
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: trouble-worker
        state: stopped
