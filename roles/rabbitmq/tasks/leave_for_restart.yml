# A node of a running cluster moves its queue leaders away before a restart. Check mode tells whether a restart is needed.
---
- name: Install and configure RabbitMQ, without a restart
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: prepare
  vars:
    service_description: "{{ __rabbitmq_service }}"

- name: Find out whether RabbitMQ will be restarted
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: predict_restarts
  vars:
    service_description: "{{ __rabbitmq_service }}"

- name: Refuse a restart while another broker is left out
  ansible.builtin.fail:
    msg: >-
      the change needs a restart of RabbitMQ, which must wait until the broker on {{ __rabbitmq_absent | join(', ') }} is back
      or has left the cluster
  when: "'rabbitmq-server' in __service_predicted.restarted and __rabbitmq_absent | default([]) | length > 0"

- name: Leave the cluster for a restart
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'leaving'}) }}"
  register: __rabbitmq_left_for_restart
  when: "'rabbitmq-server' in __service_predicted.restarted"
