# Removes the example. In your own code, use the new argument names.
- name: Remove the example
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the example program
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
