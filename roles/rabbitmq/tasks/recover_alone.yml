# Entry point: this node goes on alone with its copies of the queues, after all other nodes were lost.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Refuse a release that cannot remove lost members
  ansible.builtin.assert:
    that: __rabbitmq_refusal | length == 0
    fail_msg: "{{ __rabbitmq_refusal }} (host `{{ inventory_hostname }}`)"
    quiet: true
  vars:
    __rabbitmq_refusal: "{{ ansible_facts.rabbitry.packages['rabbitmq-server'].installed | rabbitry.stack.survivor_refusal }}"

# The store is Khepri (for new nodes since RabbitMQ 4.2, for all since 4.3) or Mnesia, which need different commands.
- name: Find out which store the node has
  ansible.builtin.command:
    argv: [grep, --count, khepri_db, "{{ __rabbitmq_data_dir }}/{{ rabbitmq_node_name }}-feature_flags"]
  register: __rabbitmq_khepri
  changed_when: false
  failed_when: __rabbitmq_khepri.rc > 1

- name: Remove the other members from Mnesia
  when: __rabbitmq_khepri.rc == 1
  block:
    # The data can only be changed while the node is stopped.
    - name: Stop the node
      rabbitry.stack.services:
        names: [rabbitmq-server]
        state: stopped

    - name: Remove the other nodes
      ansible.builtin.command:
        argv: ["{{ __rabbitmq_ctl }}", forget_cluster_node, --offline, "{{ item }}"]
      loop: "{{ rabbitmq_cluster_nodes | difference([rabbitmq_node_name]) }}"
      register: __rabbitmq_forgotten
      changed_when: __rabbitmq_forgotten.rc == 0
      # An interrupted run may have removed them already.
      failed_when: __rabbitmq_forgotten.rc != 0 and 'not_a_cluster_node' not in __rabbitmq_forgotten.stdout ~ __rabbitmq_forgotten.stderr

- name: Remove the other members from Khepri
  when: __rabbitmq_khepri.rc == 0
  block:
    # The node waits for a majority while it starts, and only becomes ready after the next command.
    - name: Start the node without waiting for it
      rabbitry.stack.services:
        names: [rabbitmq-server]
        state: started
        wait: false

    - name: Let the node start without the others
      ansible.builtin.command:
        argv: ["{{ __rabbitmq_ctl }}", force_standalone_khepri_boot]
      register: __rabbitmq_standalone
      changed_when: __rabbitmq_standalone.rc == 0
      until: __rabbitmq_standalone.rc == 0
      retries: 30
      delay: 2

- name: Start the node
  rabbitry.stack.services:
    names: [rabbitmq-server]
    state: started

- name: Remove lost members from the queues
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'alone', 'node': rabbitmq_node_name}) }}"
