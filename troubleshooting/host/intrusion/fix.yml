# Removes the program, after somebody looked at it.
- name: Remove the trace
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Remove the example program
      ansible.builtin.file:
        path: /var/lib/rabbitry/flower/.cache
        state: absent
