# Nodes of a cluster share a declared cookie, which goes back into the file. A single node has none: it begins again with
# the one that its tools read.
- name: Read the cookie again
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
    # Not in one go: `rabbitmqctl stop` is turned away too, so the stop itself counts as a failure.
    - name: Stop the broker
      rabbitry.stack.services:
        state: stopped
        names: [rabbitmq-server]
      when: rabbitmq_cookie | length == 0
    - name: Start it again
      rabbitry.stack.services:
        state: started
        names: [rabbitmq-server]
