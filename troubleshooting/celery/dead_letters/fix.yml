# Nobody needs the results of these tasks.
- name: Drop the dead letters
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Drop them
      ansible.builtin.command: rabbitmqctl --quiet --vhost app purge_queue tasks.dead
      changed_when: true
