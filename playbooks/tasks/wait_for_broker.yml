# Waits for a broker that this run has set up, and finishes what needs a running broker.
- name: Wait for the broker
  rabbitry.stack.services:
    names: [rabbitmq-server]
    state: started
  # In check mode no service was started on a new host.
  when: not ansible_check_mode

- name: Declare the broker's accounts and queues
  ansible.builtin.import_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: declare_objects
  # A broker that was not restarted has them already.
  when: __rabbitmq_declared | default({}) is skipped

- name: Join the cluster and add the missing members of quorum queues
  ansible.builtin.import_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: join_cluster
  # Only the first of the changed brokers does this for the cluster. It waits for every node, so it is left to the run in which
  # a broker that is left out now catches up.
  when:
    - rabbitry_plan.broker.is_clustered and (groups.brokers | select('in', groups.rabbitry_rabbitmq) | first) == inventory_hostname
    - groups.brokers | intersect(rabbitry_without | default([])) | length == 0

- name: Enable the broker's feature flags
  ansible.builtin.import_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: feature_flags
