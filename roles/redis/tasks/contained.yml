# Entry point that changes nothing: sets `redis_contained` to the files for the container. Files in `watch` are only read at its
# start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe Redis
  ansible.builtin.set_fact:
    redis_contained:
      files: >-
        {{ __redis_service.place.files | rabbitry.stack.resolved(paths=__redis_paths)
          + __redis_service.place.secret_files | rabbitry.stack.resolved(paths=__redis_paths) }}
      watch: "{{ __redis_restart_files }}"
  vars:
    __redis_paths: ["{{ __redis_config_file }}", "{{ __redis_access_file }}"]
  no_log: true
