# Removes the client; in a program of your own, leave global_qos out.
- name: Remove the example client
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Remove the example program
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
