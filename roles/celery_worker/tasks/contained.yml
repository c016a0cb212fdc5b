# Entry point that changes nothing: sets `celery_worker_contained` to the services of the containers.
- name: Describe the services of the workers
  ansible.builtin.import_tasks: services.yml
  vars:
    __service_step: describe_services

- name: Describe the workers
  ansible.builtin.set_fact:
    celery_worker_contained:
      services: "{{ __service_described.services }}"
