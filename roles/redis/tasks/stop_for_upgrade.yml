# An upgrade of the package stops Redis. So the packages are downloaded first, and another Redis becomes master.
---
- name: Download another release of Redis
  rabbitry.stack.packages:
    owner: redis
    names: "{{ __redis_packages + redis_newer_packages }}"
    fetch: true
  register: __redis_fetched

- name: Another Redis becomes master before the upgrade
  rabbitry.stack.redis_member: "{{ __redis_member_arguments | combine({'state': 'replaced'}) }}"
  when: __redis_replicated and __redis_fetched.moving | length > 0

- name: Stop Redis for another release
  rabbitry.stack.services:
    owner: redis
    state: stopped
    reason: Redis gets newer packages
  when: __redis_fetched.moving | length > 0
