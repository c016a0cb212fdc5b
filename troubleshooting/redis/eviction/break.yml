# Lets Redis evict keys.
- name: Change the eviction policy
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Allow eviction
      ansible.builtin.command: redis-cli CONFIG SET maxmemory-policy allkeys-lru
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
