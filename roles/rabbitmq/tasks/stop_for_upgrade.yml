# An upgrade of the package stops the node. So the packages are downloaded first, and the node moves its queue leaders away.
---
- name: Refuse packages that the vendor cannot provide
  ansible.builtin.assert:
    that: __rabbitmq_vendor.fault.message == ''
    fail_msg: "{{ __rabbitmq_vendor.fault.message }} (host `{{ inventory_hostname }}`); hint: {{ __rabbitmq_vendor.fault.hint }}"
    quiet: true

- name: Download another release of RabbitMQ
  rabbitry.stack.packages:
    owner: rabbitmq
    names: "{{ __rabbitmq_packages + __rabbitmq_vendor.names + rabbitmq_newer_packages }}"
    sources: "{{ __rabbitmq_vendor.sources }}"
    fetch: true
  register: __rabbitmq_fetched

- name: Leave the cluster for another release
  rabbitry.stack.member: "{{ __rabbitmq_member_arguments | combine({'state': 'leaving'}) }}"
  register: __rabbitmq_left_for_upgrade
  when: __rabbitmq_leaves_before_stop and __rabbitmq_fetched.moving | length > 0

- name: Stop RabbitMQ for another release
  rabbitry.stack.services:
    owner: rabbitmq
    state: stopped
    reason: RabbitMQ gets newer packages
  when: __rabbitmq_fetched.moving | length > 0
