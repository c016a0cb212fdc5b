# Removes a required flag from the file that lists the node's enabled feature flags.
- name: Make the data older
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Stop the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: stopped
    - name: Create a directory for the original file
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Save the original file
      ansible.builtin.copy:
        src: /var/lib/rabbitmq/mnesia/rabbit@localhost-feature_flags
        dest: /tmp/rabbitry-trouble/feature_flags
        remote_src: true
        mode: preserve
    - name: Take a flag out
      ansible.builtin.lineinfile:
        path: /var/lib/rabbitmq/mnesia/rabbit@localhost-feature_flags
        regexp: ^ *stream_single_active_consumer,
        state: absent
    - name: Try to start it
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: started
        no_block: true
