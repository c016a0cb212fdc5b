# Entry point that changes nothing: sets `rabbitmq_plan` to the changes that a run would make to the broker's objects.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Compare the objects in RabbitMQ with the declared ones
  rabbitry.stack.broker:
    state: compared
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    prune: "{{ rabbitmq_prune }}"
    left_alone: "{{ __rabbitmq_left_alone }}"
    rabbitmqctl: "{{ rabbitmq_ctl or __rabbitmq_ctl }}"
    ledgers: "{{ rabbitmq_ledger_dir or omit }}"
  register: rabbitmq_plan
