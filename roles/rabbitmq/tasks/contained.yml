# Entry point that changes nothing: sets `rabbitmq_contained` to the files for the container. Files in `watch` are only read at
# its start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe the files of RabbitMQ
  ansible.builtin.import_tasks: service.yml
  vars:
    __service_step: describe_files
    __service_paths: "{{ [__rabbitmq_config_file, __rabbitmq_env_file, __rabbitmq_plugins_file, __rabbitmq_definitions_file] }}"

- name: Describe RabbitMQ
  ansible.builtin.set_fact:
    rabbitmq_contained:
      files: "{{ __service_described.files + __service_described.secret_files }}"
      watch: ["{{ __rabbitmq_config_file }}", "{{ __rabbitmq_env_file }}", "{{ __rabbitmq_plugins_file }}"]
  no_log: true
