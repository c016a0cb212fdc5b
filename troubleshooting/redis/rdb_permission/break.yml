# Gives Redis' data directory to root and lets a save fail in it.
- name: Take the directory away from Redis
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Make root the owner of the directory
      ansible.builtin.file:
        path: /var/lib/redis
        owner: root
        group: root
    - name: Let a save fail
      ansible.builtin.command: redis-cli BGSAVE
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
