# Entry point after `main` or `contained`, also used by main: declares the accounts, queues and policies in the running node.
---
- name: Declare accounts and queues of RabbitMQ
  rabbitry.stack.definitions:
    owner: rabbitmq
    url: "{{ __rabbitmq_api_url }}"
    amqp_port: "{{ rabbitmq_port }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    prune: "{{ rabbitmq_prune }}"
    remove_unlisted: "{{ rabbitmq_remove_unlisted }}"
    left_alone: "{{ __rabbitmq_left_alone }}"
    nodes: "{{ rabbitmq_cluster_nodes }}"
    document: "{{ __rabbitmq_definitions_file }}"
    rabbitmqctl: "{{ rabbitmq_ctl or __rabbitmq_ctl }}"
    # A container reads them when it starts.
    plugins: "{{ [] if ansible_facts.os_family == 'Container' else rabbitmq_plugins }}"
    enabled_plugins: "{{ __rabbitmq_plugins_file }}"
    ledgers: "{{ rabbitmq_ledger_dir or omit }}"
    timeout: "{{ rabbitmq_start_timeout }}"
  register: __rabbitmq_declared
  # All nodes of a cluster have the same objects: the first host declares them, and the others find them.
  throttle: 1
