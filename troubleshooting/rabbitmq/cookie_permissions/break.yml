# Makes the Erlang cookie readable for everybody, as a careless copy does.
- name: Make the cookie world-readable
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Stop the broker
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: stopped
    - name: Let everybody read the cookie
      ansible.builtin.file:
        path: /var/lib/rabbitmq/.erlang.cookie
        mode: "0644"
    - name: Try to start it
      ansible.builtin.systemd_service:
        name: rabbitmq-server
        state: started
        no_block: true
