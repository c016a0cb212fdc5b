# Entry point that changes nothing: sets `redis_contained` to the files for the container. Files in `watch` are only read at its
# start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe the files of Redis
  ansible.builtin.import_tasks: service.yml
  vars:
    __service_step: describe_files
    __service_paths: ["{{ __redis_config_file }}", "{{ __redis_access_file }}"]

- name: Describe Redis
  ansible.builtin.set_fact:
    redis_contained:
      files: "{{ __service_described.files + __service_described.secret_files }}"
      watch: "{{ __redis_restart_files }}"
  no_log: true
