# Before RabbitMQ is upgraded on brokers with data: refuses while a broker has a fault, and enables all feature flags that
# the new release may need.

# An interrupted run may have left an upgraded broker stopped. It must run before the next one is upgraded.
- name: Start brokers that are down, because the checks need them
  rabbitry.stack.services:
    names: [rabbitmq-server]
    state: started
  register: gate_started
  when: ansible_facts.rabbitry.hop | length > 0 or 'rabbitmq' in ansible_facts.rabbitry.drifting

- name: Group the started brokers with those of a running cluster
  ansible.builtin.group_by:
    key: rabbitry_member
  changed_when: false
  when: gate_started is not skipped and rabbitry_plan.broker.is_clustered

- name: Check the broker and enable its feature flags
  ansible.builtin.include_role:
    name: rabbitry.stack.rabbitmq
    tasks_from: "{{ rabbitry_entry }}"
  loop: [check_safe_to_stop, feature_flags]
  loop_control:
    loop_var: rabbitry_entry
  when: ansible_facts.rabbitry.hop | length > 0
