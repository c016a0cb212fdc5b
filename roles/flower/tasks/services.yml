# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Flower is {{ flower_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: install
  vars:
    service_description: "{{ __flower_service }}"
