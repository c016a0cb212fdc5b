# Leaves Redis no room for anything new.
- name: Lower the memory limit
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Allow less memory than is used
      ansible.builtin.command: redis-cli CONFIG SET maxmemory 1mb
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
