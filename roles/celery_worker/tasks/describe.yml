# Entry point: writes the services without a restart. The role celery_app later replaces the running workers one by one.
- name: Services of the workers are written
  ansible.builtin.import_tasks: services.yml
  vars:
    service_state: present
