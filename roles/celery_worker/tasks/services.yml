# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Workers run
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: "celery_worker{{ __celery_worker_suffix }}"
    service_definitions: "{{ __celery_worker_services }}"
