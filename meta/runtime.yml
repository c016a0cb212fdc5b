---
requires_ansible: ">=2.19.0,<3"
plugin_routing:
  # Each module that has no action of its own name.
  modules:
    backup_inventory: {action_plugin: rabbitry.stack.from_disk}
    beat_history: {action_plugin: rabbitry.stack.from_disk}
    broker: {action_plugin: rabbitry.stack.from_disk}
    containers: {action_plugin: rabbitry.stack.from_disk}
    cookie: {action_plugin: rabbitry.stack.from_disk}
    definitions: {action_plugin: rabbitry.stack.from_disk}
    engine: {action_plugin: rabbitry.stack.from_disk}
    evidence: {action_plugin: rabbitry.stack.from_disk}
    member: {action_plugin: rabbitry.stack.from_disk}
    ownership: {action_plugin: rabbitry.stack.from_disk}
    packages: {action_plugin: rabbitry.stack.from_disk}
    place: {action_plugin: rabbitry.stack.from_disk}
    probe: {action_plugin: rabbitry.stack.from_disk}
    redis_member: {action_plugin: rabbitry.stack.from_disk}
    redis_save: {action_plugin: rabbitry.stack.from_disk}
    redis_settings: {action_plugin: rabbitry.stack.from_disk}
    retire: {action_plugin: rabbitry.stack.from_disk}
    rollout: {action_plugin: rabbitry.stack.from_disk}
    services: {action_plugin: rabbitry.stack.from_disk}
    shell_path: {action_plugin: rabbitry.stack.from_disk}
  # Names in the ansible.cfg of releases up to 1.0.0.
  callback:
    local_modules: {redirect: rabbitry.stack.preload}
    packed_modules: {redirect: rabbitry.stack.preload}
    templates: {redirect: rabbitry.stack.preload}
  # Released filters that the collection no longer uses. They keep working.
  filter:
    amqp_urls: &unused
      deprecation:
        warning_text: No role or playbook of the collection uses this filter any more.
    app_environment: *unused
    app_password_terms: *unused
    app_programs: *unused
    app_secret_key_terms: *unused
    app_secret_keys: *unused
    app_secrets: *unused
    app_users: *unused
    app_vhosts: *unused
    apps: *unused
    apps_consumer_timeout: *unused
    apps_tcp_keepalive: *unused
    apps_topology: *unused
    broker_in_vhost: *unused
    broker_kind: *unused
    broker_on_all: *unused
    broker_password_terms: *unused
    broker_plugins: *unused
    broker_secrets: *unused
    broker_typed_queues: *unused
    broker_users: *unused
    celery_timeouts: *unused
    celery_topology: *unused
    certificate_files: *unused
    host_certificate: *unused
    managed_ca: *unused
    node_name: *unused
    own_first: *unused
    packed_modules: *unused
    program_variables: *unused
    redis_url: *unused
    sentinel_url: *unused
    stable_path: *unused
    trusted_certificates: *unused
