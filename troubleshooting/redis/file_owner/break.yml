# Makes the configuration unreadable for Redis, as an editor that runs as root can.
- name: Give the configuration to root
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Give the configuration to root alone
      ansible.builtin.file:
        path: /etc/redis/redis.conf
        owner: root
        group: root
        mode: "0600"
    - name: Restart Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: restarted
        no_block: true
