# Unmounts the full disk, and starts Redis on its original one.
- name: Make room
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Stop Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: stopped
    - name: Unmount the full disk
      ansible.builtin.command: systemd-umount /var/lib/redis
      changed_when: true
    # Redis requires the mount of its data, so systemd would keep this unit and mount the disk again.
    - name: Remove the disk's unit
      ansible.builtin.file:
        path: /run/systemd/transient/var-lib-redis.mount
        state: absent
    - name: Let systemd forget it
      ansible.builtin.systemd_service:
        daemon_reload: true
    - name: Start redis-server
      rabbitry.stack.services:
        names: [redis-server]
        state: started
