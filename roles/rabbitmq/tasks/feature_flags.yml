# Entry point after `main` or `contained`: enables the feature flags that a later upgrade needs.
---
- name: Enable all stable feature flags of RabbitMQ
  rabbitry.stack.broker:
    state: features_enabled
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    rabbitmqctl: "{{ __rabbitmq_ctl }}"
  when: rabbitmq_admin_user | length > 0
