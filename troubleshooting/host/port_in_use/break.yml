# Starts another server on Redis' port, and then tries to start Redis.
- name: Take the port of Redis
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Stop Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: stopped
    - name: Start another server on the port
      ansible.builtin.command: systemd-run --unit=trouble-stranger /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory /var/empty 6379
      changed_when: true
    - name: Wait until it listens
      ansible.builtin.wait_for:
        port: 6379
        timeout: 20
    - name: Start Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: started
        no_block: true
