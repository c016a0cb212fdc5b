# Names the node after a host that nobody knows.
- name: Rename the node
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Set a host that does not resolve
      ansible.builtin.lineinfile:
        path: /etc/rabbitmq/rabbitmq-env.conf
        regexp: ^NODENAME=
        line: NODENAME=rabbit@nosuchhost-zz
    - name: Try to start it again
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: restarted
        no_block: true
