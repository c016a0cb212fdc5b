# vars/main/service.yml has the packages, files and command lines, and declare_objects.yml the accounts and queues. They are all that
# you need to read for a single broker: the other tasks are for clusters and upgrades.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml
  tags: [platform]

- name: Refuse data of another cluster
  rabbitry.stack.cookie:
    value: "{{ rabbitmq_cookie }}"
  when: rabbitmq_cookie | length > 0 and not rabbitmq_replace_cookie | bool

- name: Stop RabbitMQ if it gets another release
  ansible.builtin.include_tasks: stop_for_upgrade.yml
  when: rabbitmq_package_source != 'distribution' or rabbitmq_newer_packages | length > 0

- name: Leave the cluster if RabbitMQ will be restarted
  ansible.builtin.include_tasks: leave_for_restart.yml
  when: __rabbitmq_leaves_before_stop

- name: Install, configure and run RabbitMQ
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: install
  vars:
    service_description: "{{ __rabbitmq_service }}"

- name: Come back into the cluster
  ansible.builtin.import_tasks: join_cluster.yml
  when: __rabbitmq_has_left_cluster

- name: Declare accounts and queues
  ansible.builtin.import_tasks: declare_objects.yml
  # A starting broker loads them from its definitions file. A running one needs them before services that use them restart.
  when: rabbitmq_wait | bool or 'rabbitmq-server' not in __service_result.started + __service_result.restarted
  tags: [accounts]
