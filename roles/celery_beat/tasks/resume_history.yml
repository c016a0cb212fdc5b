# Entry point: beat continues with the times in `celery_beat_history`, such as those from a backup.
- name: Write the times for the next start of beat
  rabbitry.stack.beat_history:
    home: "{{ celery_beat_home }}"
    directory: "{{ celery_beat_schedule_dir }}"
    user: "{{ celery_beat_user }}"
    through: "{{ __celery_beat_exec_prefix }}"
    history: "{{ celery_beat_history }}"

- name: Start beat again
  rabbitry.stack.services:
    names: ["{{ __celery_beat_name }}"]
    state: restarted
  when: not celery_beat_control_dir

- name: Start beat's container again
  ansible.builtin.command:
    argv: ["{{ celery_beat_control_dir }}/restart", "{{ __celery_beat_name }}"]
  changed_when: true
  when: celery_beat_control_dir | length > 0
