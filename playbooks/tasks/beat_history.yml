# Reads or restores the history of beat for one application, `wiring_app`.
- name: Read the history for a backup
  when: rabbitry_history is not defined
  block:
    - name: Read the history
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_beat
        tasks_from: read_history

    - name: Return the history to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {wiring_app.label: celery_beat_history} }}"

- name: Restore the history
  ansible.builtin.include_role:
    name: rabbitry.stack.celery_beat
    tasks_from: resume_history
  vars:
    celery_beat_history: "{{ rabbitry_history[wiring_app.label] }}"
  when: wiring_app.label in rabbitry_history | default({})
