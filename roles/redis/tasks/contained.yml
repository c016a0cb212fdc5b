# Entry point that changes nothing: sets `redis_contained` to the files for the container. Files in `watch` are only read at its
# start.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: platform.yml

- name: Describe Redis
  ansible.builtin.set_fact:
    redis_contained:
      files: "{{ [__redis_config_file, __redis_access_file] }}"
      watch: "{{ __redis_watched }}"
  no_log: true
