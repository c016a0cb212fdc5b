# Writes the command line of an old tutorial.
- name: An old command line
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
          /opt/rabbitry/venv/bin/celery worker -A sample -l info
