# Redis starts as a master, as its configuration says.
- name: Restart Redis as a master
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Restart Redis
      rabbitry.stack.services:
        names: [redis-server]
        state: restarted
