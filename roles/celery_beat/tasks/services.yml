# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Beat is {{ celery_beat_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: "celery_beat{{ __celery_beat_suffix }}"
    service_definitions: "{{ [__celery_beat_service] if celery_beat_enabled | bool else [] }}"
    service_place: "{{ __celery_beat_directory if celery_beat_enabled | bool else {} }}"
