# Sets up one of several Redis. It must know its master before its first start, and must not be master during a restart.
---
- name: Install and configure Redis, without a start
  ansible.builtin.import_tasks: service.yml
  vars:
    __redis_files_only: true

- name: Replication has a first master
  rabbitry.stack.redis_member: "{{ __redis_member | combine({'state': 'joined', 'files': __redis_member_files}) }}"
  vars:
    __redis_member_files:
      data: "{{ __redis_data }}"
      names: "{{ __redis_data_files }}"
      redis: "{{ __redis_node }}"
      sentinel: "{{ __redis_sentinel_state }}"
      user: "{{ __redis_user }}"
      group: "{{ __redis_group }}"
  register: __redis_joined

- name: Find out whether Redis will be restarted
  rabbitry.stack.services:
    owner: redis
    services: "{{ __redis_services }}"
    sandbox: "{{ __redis_unit_sandbox }}"
  check_mode: true
  changed_when: false
  register: __redis_due

- name: Another Redis becomes master before the restart
  rabbitry.stack.redis_member: "{{ __redis_member | combine({'state': 'replaced'}) }}"
  when: "'redis-server' in __redis_due.restarted"

- name: Run Redis and Sentinel
  ansible.builtin.import_tasks: service.yml

# A new sentinel has the right quorum in its configuration. An older one has rewritten that file, so it gets the quorum by a command.
- name: Sentinel has the quorum for the declared hosts
  rabbitry.stack.redis_member: "{{ __redis_member | combine({'state': 'sentinel_updated'}) }}"
  throttle: 1
  when: __redis_sentinel_state not in __redis_joined.written

- name: Redis has all data of its master before another one stops
  rabbitry.stack.redis_member: "{{ __redis_member | combine({'state': 'caught_up'}) }}"
  when: __redis_fetched.moving | default([]) | length > 0
