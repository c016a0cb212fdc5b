# Adds a drop-in to a worker's unit, as `systemctl edit` does.
- name: Add a drop-in
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Make its directory
      ansible.builtin.file:
        path: /etc/systemd/system/stack-worker-default.service.d
        state: directory
        mode: "0755"

    - name: Lower the worker's priority
      ansible.builtin.copy:
        dest: /etc/systemd/system/stack-worker-default.service.d/override.conf
        mode: "0644"
        content: |
          [Service]
          Nice=5

    - name: Load it
      ansible.builtin.systemd_service:
        daemon_reload: true
