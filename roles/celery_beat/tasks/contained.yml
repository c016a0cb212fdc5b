# Entry point that changes nothing: sets `celery_beat_contained` to the service of the container and its volume.
- name: Describe beat
  ansible.builtin.set_fact:
    celery_beat_contained:
      services: "{{ [__celery_beat_service] if celery_beat_enabled | bool else [] }}"
      volumes: "{{ {__celery_beat_service.name: celery_beat_schedule_dir} if celery_beat_enabled | bool else {} }}"
