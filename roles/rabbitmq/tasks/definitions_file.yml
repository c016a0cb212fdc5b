# Writes only two files of service.yml, and restarts nothing.
---
- name: Describe the definitions and the plugins of RabbitMQ
  ansible.builtin.import_tasks: service.yml
  vars:
    __service_step: describe_files
    __service_paths: ["{{ __rabbitmq_plugins_file }}", "{{ __rabbitmq_definitions_file }}"]

- name: Write the definitions and the plugins of RabbitMQ
  rabbitry.stack.place:
    owner: rabbitmq
    files: "{{ __service_described.files }}"
    secret_files: "{{ __service_described.secret_files }}"
