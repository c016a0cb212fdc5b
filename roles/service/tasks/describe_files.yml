# A step for other roles that changes nothing: sets `__service_described` to the files of `service_place` for `__service_paths`.
- name: Describe the files
  ansible.builtin.set_fact:
    __service_described:
      files: "{{ service_place.files | rabbitry.stack.resolved(paths=__service_paths) }}"
      secret_files: "{{ service_place.secret_files | rabbitry.stack.resolved(paths=__service_paths) }}"
  no_log: true
