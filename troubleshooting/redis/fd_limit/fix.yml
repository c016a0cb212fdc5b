# Removes the drop-in that lowers the open file limit.
- name: Allow the declared number of open files
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Remove the drop-in
      ansible.builtin.file:
        path: /etc/systemd/system/redis-server.service.d/zz-limit.conf
        state: absent
    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
    - name: Restart Redis
      rabbitry.stack.services:
        names: [redis-server]
        state: restarted
