# Removes the application.
- name: Remove the application
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Remove its directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
