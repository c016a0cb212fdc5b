# Entry point that changes nothing: sets `celery_beat_contained` to the service of the container and its volume.
- name: Describe the service of beat
  ansible.builtin.import_tasks: services.yml
  vars:
    __service_step: describe_services

- name: Describe beat
  ansible.builtin.set_fact:
    celery_beat_contained:
      services: "{{ __service_described.services }}"
      volumes: "{{ {__celery_beat_name: celery_beat_schedule_dir} if celery_beat_enabled | bool else {} }}"
