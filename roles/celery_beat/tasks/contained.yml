# Entry point that changes nothing: sets `celery_beat_contained` to the service of the container and its volume.
- name: Describe beat
  ansible.builtin.set_fact:
    celery_beat_contained:
      services: "{{ __celery_beat_service.definitions | rabbitry.stack.resolved }}"
      volumes: "{{ {__celery_beat_name: celery_beat_schedule_dir} if celery_beat_enabled | bool else {} }}"
