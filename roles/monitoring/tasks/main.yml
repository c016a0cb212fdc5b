- name: Prometheus is running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: monitoring
    # Without the mask it would start with the package's own configuration.
    service_packages: {names: [prometheus], mask: [prometheus.service]}
    service_definitions: ["{{ __monitoring_service }}"]
    service_place: {files: "{{ __monitoring_files }}"}
