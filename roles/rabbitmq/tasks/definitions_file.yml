# Writes only two files of vars/main/service.yml, and restarts nothing.
---
- name: Write the definitions and the plugins of RabbitMQ
  rabbitry.stack.place:
    owner: rabbitmq
    files: "{{ __rabbitmq_service.place.files | rabbitry.stack.resolved(paths=[__rabbitmq_plugins_file]) }}"
    secret_files: "{{ __rabbitmq_service.place.secret_files | rabbitry.stack.resolved(paths=[__rabbitmq_definitions_file]) }}"
