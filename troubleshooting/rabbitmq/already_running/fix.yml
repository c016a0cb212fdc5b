# Nothing is broken, so this only removes the script.
- name: Remove the example
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the script
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
