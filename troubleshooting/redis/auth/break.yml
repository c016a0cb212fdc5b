# Gives the running Redis another password than the one that the stack knows.
- name: Change the password by hand
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Set another password
      ansible.builtin.command: redis-cli ACL SETUSER default resetpass >another
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
    - name: Close the authenticated connections
      ansible.builtin.command: redis-cli CLIENT KILL TYPE normal SKIPME yes
      environment:
        REDISCLI_AUTH: "{{ stack_redis_password }}"
      changed_when: true
