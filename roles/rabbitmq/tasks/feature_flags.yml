---
- name: Enable all stable feature flags of RabbitMQ
  rabbitry.stack.broker:
    state: features_enabled
    url: "{{ __rabbitmq_api }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    rabbitmqctl: "{{ __rabbitmq_ctl }}"
  when: rabbitmq_admin_user | length > 0
