# An upgrade of the package stops the node. So the packages are downloaded first, and the node moves its queue leaders away.
---
- name: Download another release of RabbitMQ
  rabbitry.stack.packages:
    owner: rabbitmq
    names: "{{ __rabbitmq_wanted }}"
    sources: "{{ __rabbitmq_vendor.sources }}"
    fetch: true
  register: __rabbitmq_fetched

- name: Leave the cluster for another release
  rabbitry.stack.member: "{{ __rabbitmq_member | combine({'state': 'leaving'}) }}"
  register: __rabbitmq_parted
  when: __rabbitmq_in_turn and __rabbitmq_fetched.moving | length > 0

- name: Stop RabbitMQ for another release
  rabbitry.stack.services:
    owner: rabbitmq
    state: stopped
    reason: RabbitMQ gets newer packages
  when: __rabbitmq_fetched.moving | length > 0
