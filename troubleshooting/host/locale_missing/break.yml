# Writes a command that uses a locale that the host lacks.
- name: Use a locale that is not installed
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write start.sh
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/start.sh
        mode: "0644"
        content: |
          LC_ALL=de_DE.UTF-8 /root/rabbitry/.venv/bin/ansible --version
