# Entry point: waits up to `rabbitmq_drain_timeout` seconds until the queues are empty.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Wait until the queues of RabbitMQ are empty
  rabbitry.stack.broker:
    state: safe_to_stop
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    rabbitmqctl: "{{ __rabbitmq_ctl }}"
    quorum: false
    drain: "{{ rabbitmq_drain_timeout }}"
  when: rabbitmq_admin_user | length > 0 and rabbitmq_drain_timeout >= 0
