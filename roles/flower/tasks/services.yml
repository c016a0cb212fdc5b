# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Flower is {{ flower_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: "flower{{ __flower_suffix }}"
    service_definitions: "{{ [__flower_service] if flower_enabled | bool else [] }}"
    service_place: "{{ __flower_files if flower_enabled | bool else {} }}"
