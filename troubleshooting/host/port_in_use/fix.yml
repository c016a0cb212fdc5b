# Stops the other server's unit, and starts Redis.
- name: Give Redis its port
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Stop the other server
      ansible.builtin.systemd_service:
        name: trouble-stranger
        state: stopped
    - name: Start redis-server
      rabbitry.stack.services:
        names: [redis-server]
        state: started
