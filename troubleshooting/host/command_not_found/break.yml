# Removes the files that put the sbin directories on PATH.
- name: Take the tools off PATH
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Remove the lines for login shells
      ansible.builtin.file:
        path: /etc/profile.d/rabbitry.sh
        state: absent
