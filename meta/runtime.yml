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
