# Sets up one of several Redis. It must know its master before its first start, and must not be master during a restart.
---
- name: Refuse a password that Sentinel cannot read from its own file
  ansible.builtin.assert:
    that: redis_password is not search(__redis_blank_or_quote)
    fail_msg: redis_password contains a space or a quote, which Sentinel cannot store (host `{{ inventory_hostname }}`)
    quiet: true
  vars:
    __redis_blank_or_quote: "[\\s'\"]"

- name: Refuse replication on macOS
  ansible.builtin.assert:
    that: not __redis_homebrew
    fail_msg: Redis replication works on Linux only (host `{{ inventory_hostname }}`)
    quiet: true

- name: Refuse a host that is not among the nodes
  ansible.builtin.assert:
    that: redis_address in redis_nodes
    fail_msg: redis_address is `{{ redis_address }}`, which is not among redis_nodes (host `{{ inventory_hostname }}`)
    quiet: true

- name: Stop Redis if it gets another release
  ansible.builtin.include_tasks: stop_for_upgrade.yml
  when: redis_newer_packages | length > 0

- name: Install and configure Redis, without a start
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: prepare
  vars:
    service_description: "{{ __redis_service }}"

- name: Replication has a first master
  rabbitry.stack.redis_member: "{{ __redis_member_arguments | combine({'state': 'joined', 'files': __redis_member_files}) }}"
  vars:
    __redis_member_files:
      data: "{{ __redis_data_dir }}"
      names: "{{ __redis_data_files.all }}"
      redis: "{{ __redis_state_file }}"
      sentinel: "{{ __redis_sentinel_state_file }}"
      user: "{{ __redis_user }}"
      group: "{{ __redis_group }}"
  register: __redis_joined

- name: Find out whether Redis will be restarted
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: predict_restarts
  vars:
    service_description: "{{ __redis_service }}"

- name: Another Redis becomes master before the restart
  rabbitry.stack.redis_member: "{{ __redis_member_arguments | combine({'state': 'replaced'}) }}"
  when: "'redis-server' in __service_predicted.restarted"

- name: Run Redis and Sentinel
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: install
  vars:
    service_description: "{{ __redis_service }}"

# A new sentinel has the right quorum in its configuration. An older one has rewritten that file, so it gets the quorum by a command.
- name: Sentinel has the quorum for the declared hosts
  rabbitry.stack.redis_member: "{{ __redis_member_arguments | combine({'state': 'sentinel_updated'}) }}"
  throttle: 1
  when: __redis_sentinel_state_file not in __redis_joined.written

- name: Redis has all data of its master before another one stops
  rabbitry.stack.redis_member: "{{ __redis_member_arguments | combine({'state': 'caught_up'}) }}"
  when: __redis_fetched.moving | default([]) | length > 0
