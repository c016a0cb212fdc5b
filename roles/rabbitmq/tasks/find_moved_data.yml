# Entry point that changes nothing: adds hosts whose data an interrupted rebuild has renamed to the group `rabbitry_moved`.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Look for renamed data of RabbitMQ
  ansible.builtin.stat:
    path: "{{ __rabbitmq_renamed_data_dir }}"
    get_checksum: false
    get_mime: false
  register: __rabbitmq_moved

- name: Group brokers with renamed data
  ansible.builtin.group_by:
    key: rabbitry_moved
  changed_when: false
  when: __rabbitmq_moved.stat.exists
