- name: The service for backups is {{ backup_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: backup
    service_packages: "{{ {'names': __backup_packages} if __backup_packages else {} }}"
    service_definitions: "{{ [__backup_service] if backup_enabled | bool else [] }}"
    service_place: "{{ __backup_files if backup_enabled | bool else {} }}"
