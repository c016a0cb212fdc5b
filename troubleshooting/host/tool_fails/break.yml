# Lets the broker's account expire, as a rule for unused accounts does.
- name: Let the account expire
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Set its expiry date
      ansible.builtin.command: usermod --expiredate 1 rabbitmq
      changed_when: true
