# Waits for the broker and declares its objects, then waits for all other services.
- name: Ready
  hosts: rabbitry_stale
  gather_facts: false
  become: true
  # If a service does not start here, do not replace it on the hosts that come later.
  any_errors_fatal: "{{ groups.rabbitry_in_turn | default([]) | length > 0 }}"
  tasks:
    - name: Wait for the broker
      rabbitry.stack.services:
        names: [rabbitmq-server]
        state: started
      # In check mode no service was started on a new host.
      when: not ansible_check_mode and 'brokers' in rabbitry_plan.groups

    - name: Accounts and queues of the broker
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: declare_objects
      # A broker that was not restarted has them already.
      when: "'brokers' in rabbitry_plan.groups and __rabbitmq_declared | default({}) is skipped"

    - name: Nodes and queues of the cluster
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: join_cluster
      # Only the first of the changed brokers does this for the cluster.
      when: rabbitry_plan.broker.is_clustered and (groups['brokers'] | select('in', groups['rabbitry_stale']) | list)[:1] == [inventory_hostname]

    - name: Feature flags of the broker
      ansible.builtin.import_role:
        name: rabbitry.stack.rabbitmq
        tasks_from: feature_flags
      when: "'brokers' in rabbitry_plan.groups and 'rabbitry_without_rabbitmq' not in group_names"

    - name: Wait for every service
      rabbitry.stack.services:
        state: started
      when: "'rabbitry_in_turn' not in group_names"
