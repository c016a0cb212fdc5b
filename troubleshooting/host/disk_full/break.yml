# Gives Redis a disk of its own, which is full.
- name: Fill the disk of Redis
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Mount a small disk
      ansible.builtin.command: systemd-mount --type=tmpfs --options=size=4m,mode=0750 tmpfs /var/lib/redis
      changed_when: true
    - name: Fill it
      ansible.builtin.command: fallocate -l 4m /var/lib/redis/rubbish
      changed_when: true
    - name: Give it to Redis
      ansible.builtin.file:
        path: /var/lib/redis
        owner: redis
        group: redis
        recurse: true
    - name: Start redis-server
      ansible.builtin.systemd_service:
        name: redis-server
        state: restarted
        daemon_reload: true
        no_block: true
