# Puts the true list of flags back, which on a real host is the work of the old version.
- name: Give the data their flags back
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Put the true file back
      ansible.builtin.copy:
        src: /tmp/rabbitry-trouble/feature_flags
        dest: /var/lib/rabbitmq/mnesia/rabbit@localhost-feature_flags
        remote_src: true
        owner: rabbitmq
        group: rabbitmq
        mode: "0640"
    - name: Forget the copy
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
    - name: Start the broker
      rabbitry.stack.services:
        names: [rabbitmq-server]
        state: started
