# Entry point: renames the node's data, which is kept, and upgrades the packages. A repeated run does not rename it again.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Rename the data of RabbitMQ
  ansible.builtin.command:
    argv: [mv, "{{ __rabbitmq_data_dir }}", "{{ __rabbitmq_renamed_data_dir }}"]
    creates: "{{ __rabbitmq_renamed_data_dir }}"
    removes: "{{ __rabbitmq_data_dir }}"

# `rabbitmq_newer_packages` has the installed packages for which the package sources have another release.
- name: Upgrade the packages of RabbitMQ
  rabbitry.stack.packages:
    owner: rabbitmq
    names: "{{ rabbitmq_newer_packages }}"
    mask: "{{ __rabbitmq_masked_units }}"
  when: rabbitmq_newer_packages | length > 0
