# Entry point that changes nothing: sets `celery_beat_history` to the times at which beat last sent each entry of its schedule.
- name: Read when each entry of the schedule was last sent
  rabbitry.stack.beat_history:
    home: "{{ celery_beat_home }}"
    directory: "{{ celery_beat_schedule_dir }}"
    user: "{{ celery_beat_user }}"
    through: "{{ __celery_beat_exec_prefix }}"
  register: __celery_beat_last_sent

- name: Store the times
  ansible.builtin.set_fact:
    celery_beat_history: "{{ __celery_beat_last_sent.history }}"
