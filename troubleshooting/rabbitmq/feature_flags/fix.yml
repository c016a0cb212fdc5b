# Restores the original list of flags. On a real host, the old RabbitMQ version must enable them.
- name: Restore the feature flags
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Restore the original file
      ansible.builtin.copy:
        src: /tmp/rabbitry-trouble/feature_flags
        dest: /var/lib/rabbitmq/mnesia/rabbit@localhost-feature_flags
        remote_src: true
        owner: rabbitmq
        group: rabbitmq
        mode: "0640"
    - name: Remove the copy
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
    - name: Start the broker
      rabbitry.stack.services:
        names: [rabbitmq-server]
        state: started
