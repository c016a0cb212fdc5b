# Makes one save of Redis fail, and then removes the cause.
- name: Let a save fail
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
    - name: Wait until it has failed
      ansible.builtin.command: redis-cli INFO persistence
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      register: redis_persistence
      until: "'rdb_last_bgsave_status:err' in redis_persistence.stdout"
      retries: 20
      delay: 1
      changed_when: false
    - name: Restore the directory's owner
      ansible.builtin.file:
        path: /var/lib/redis
        owner: redis
        group: redis
