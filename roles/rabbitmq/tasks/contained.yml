# Entry point that changes nothing: sets `rabbitmq_contained` to the files for the container. Files in `watch` are only read at
# its start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe RabbitMQ
  ansible.builtin.set_fact:
    rabbitmq_contained:
      files: "{{ __rabbitmq_files + [__rabbitmq_document] }}"
      watch: "{{ __rabbitmq_watched }}"
  no_log: true
