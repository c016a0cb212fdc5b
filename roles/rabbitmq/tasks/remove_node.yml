# Entry point for a node that was removed from its cluster: deletes its services and its data.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Remove the services
  rabbitry.stack.services:
    names: [rabbitmq-server, rabbitry-epmd]
    state: absent

# `rabbitmqctl reset` would need a running node. The directory itself stays, because it may be the mount point of a disk.
- name: Delete the data of the node
  ansible.builtin.command:
    argv: [find, "{{ __rabbitmq_data_dir }}", -mindepth, "1", -delete]
    removes: "{{ __rabbitmq_data_dir }}"
