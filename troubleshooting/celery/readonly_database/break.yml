# Creates a database that belongs to root, and a program that writes to it.
- name: A database that the application may only read
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write write.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/write.py
        mode: "0644"
        content: |
          import sqlite3

          sqlite3.connect("/tmp/rabbitry-trouble/orders.db").execute("CREATE TABLE one (id INTEGER)")

    - name: Make the database
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/orders.db
        content: ""
        mode: "0644"
