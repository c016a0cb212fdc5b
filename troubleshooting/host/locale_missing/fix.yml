# Removes the start script.
- name: Remove the example
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Remove it
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
