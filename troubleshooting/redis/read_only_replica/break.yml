# Makes the only Redis a replica of a server that does not exist.
- name: Follow another server
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Make Redis a replica
      ansible.builtin.command: redis-cli REPLICAOF 127.0.0.1 1
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
