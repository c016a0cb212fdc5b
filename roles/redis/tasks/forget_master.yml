# Entry point for a host whose replicated Redis was removed: deletes the record of the master and keeps the data.
---
- name: Load the platform's names and paths
  ansible.builtin.import_tasks: names.yml

- name: Delete the record of the master
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ __redis_state_file }}", "{{ __redis_sentinel_state_file }}"]
