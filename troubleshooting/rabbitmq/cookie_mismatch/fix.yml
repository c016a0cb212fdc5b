# A cluster's nodes share a declared cookie, which is written to the file again. A single node has none, so it restarts with
# the one that its tools read.
- name: Give the node and its tools the same cookie
  hosts: brokers
  gather_facts: false
  become: true
  serial: 1
  tasks:
    - name: Write the cluster's cookie
      ansible.builtin.copy:
        content: "{{ rabbitmq_cookie }}"
        dest: /var/lib/rabbitmq/.erlang.cookie
        owner: rabbitmq
        group: rabbitmq
        mode: "0400"
      diff: false
      no_log: true
      when: rabbitmq_cookie | length > 0
    # Stop and start are separate, because `rabbitmqctl stop` is rejected too, so a restart would count as failed.
    - name: Stop the broker
      rabbitry.stack.services:
        state: stopped
        names: [rabbitmq-server]
      when: rabbitmq_cookie | length == 0
    - name: Start it again
      rabbitry.stack.services:
        state: started
        names: [rabbitmq-server]
