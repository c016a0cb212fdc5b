# Entry point that changes nothing: sets `rabbitmq_contained` to the files for the container. Files in `watch` are only read at
# its start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe RabbitMQ
  ansible.builtin.set_fact:
    rabbitmq_contained:
      files: >-
        {{ __rabbitmq_service.place.files | rabbitry.stack.resolved(paths=__rabbitmq_paths)
          + __rabbitmq_service.place.secret_files | rabbitry.stack.resolved(paths=__rabbitmq_paths) }}
      watch: ["{{ __rabbitmq_config_file }}", "{{ __rabbitmq_env_file }}", "{{ __rabbitmq_plugins_file }}"]
  vars:
    __rabbitmq_paths: ["{{ __rabbitmq_config_file }}", "{{ __rabbitmq_env_file }}", "{{ __rabbitmq_plugins_file }}", "{{ __rabbitmq_definitions_file }}"]
  no_log: true
