# Closes the folder above the application, as a script that hardens a server may.
- name: Close /opt
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Let only root enter it
      ansible.builtin.file:
        path: /opt
        mode: "0744"
