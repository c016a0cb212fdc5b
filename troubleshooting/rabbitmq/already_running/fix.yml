# There is nothing to fix but the habit: the script goes.
- name: Forget the script
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the script
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
