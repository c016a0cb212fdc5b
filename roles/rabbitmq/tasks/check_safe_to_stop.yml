# Entry point for a broker that will be stopped or upgraded: refuses while that would do harm.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Refuse while RabbitMQ must not be stopped
  rabbitry.stack.broker:
    state: safe_to_stop
    url: "{{ __rabbitmq_api_url }}"
    username: "{{ rabbitmq_admin_user }}"
    definitions: "{{ __rabbitmq_definitions }}"
    rabbitmqctl: "{{ __rabbitmq_ctl }}"
    # In a rebuild all nodes stop, so no queue needs a majority without this node.
    quorum: "{{ rabbitmq_aside | length == 0 }}"
    # Another node may have just started, and needs time to catch up.
    patience: "{{ 30 if rabbitmq_cluster_nodes | length > 1 else 0 }}"
  when: rabbitmq_admin_user | length > 0
