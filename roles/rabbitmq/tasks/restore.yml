# Entry point: restores the objects in `rabbitmq_restored_export` that are not declared.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Restore exported objects that are not declared
  rabbitry.stack.broker:
    state: restored
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    prune: "{{ rabbitmq_prune }}"
    rabbitmqctl: "{{ __rabbitmq_ctl }}"
    export: "{{ lookup('ansible.builtin.file', rabbitmq_restored_export) }}"
    timeout: "{{ rabbitmq_start_timeout }}"
  when: rabbitmq_restored_export | length > 0 and rabbitmq_admin_user | length > 0

- name: Complete the queues of the cluster
  ansible.builtin.import_tasks: join_cluster.yml
  when: rabbitmq_restored_export | length > 0
