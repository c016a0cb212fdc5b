# Entry point that changes nothing: sets `celery_worker_contained` to the services of the containers.
- name: Describe the workers
  ansible.builtin.set_fact:
    celery_worker_contained:
      services: "{{ __celery_worker_service.definitions | rabbitry.stack.resolved }}"
