# Starts the broker under another node name, and leaves its old data in place.
- name: Rename the node
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Stop the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: stopped
    - name: Find data that an earlier run left under the new name
      ansible.builtin.find:
        paths: /var/lib/rabbitmq/mnesia
        patterns: rabbit-new@*
        file_type: any
      register: left
    - name: Remove that data
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ left.files | map(attribute='path') }}"
    # Only the part before the @ changes: a node of a cluster listens at its host's address, not at localhost.
    - name: Set another name
      ansible.builtin.replace:
        path: /etc/rabbitmq/rabbitmq-env.conf
        regexp: ^NODENAME=rabbit@
        replace: NODENAME=rabbit-new@
    - name: Start the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: started
