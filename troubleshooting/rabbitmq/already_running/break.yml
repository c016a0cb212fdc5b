# Writes a script that starts a second broker by hand.
- name: Write the script
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the script
      ansible.builtin.copy:
        content: |
          cd / || exit
          exec runuser -u rabbitmq -- env HOME=/var/lib/rabbitmq /usr/lib/rabbitmq/bin/rabbitmq-server
        dest: /tmp/rabbitry-trouble/start.sh
        mode: "0755"
