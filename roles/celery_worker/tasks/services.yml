# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Workers run
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: install
  vars:
    service_description: "{{ __celery_worker_service }}"
