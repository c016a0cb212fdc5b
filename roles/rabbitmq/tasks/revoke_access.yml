# Entry point after `declare_objects`, once all services have their new logins: deletes users and permissions that are no longer listed.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Delete the users and permissions that are no longer declared
  rabbitry.stack.broker:
    state: revoked
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    prune: "{{ rabbitmq_prune }}"
    left_alone: "{{ __rabbitmq_left_alone }}"
    rabbitmqctl: "{{ rabbitmq_ctl or __rabbitmq_ctl }}"
    ledgers: "{{ rabbitmq_ledger_dir or omit }}"
  throttle: 1
