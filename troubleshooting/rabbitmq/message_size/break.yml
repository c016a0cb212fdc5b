# Writes a program that sends a task with an argument of 17 MiB.
- name: A message that is too large
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write send.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/send.py
        mode: "0644"
        content: |
          from sample.tasks import add

          add.apply_async(("x" * 17 * 2**20, ""))
