__celery_beat_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__celery_beat_suffix: "{{ '-' ~ celery_beat_app if celery_beat_app else '' }}"

__celery_beat_name: "stack-beat{{ __celery_beat_suffix }}"

__celery_beat_exec_prefix: "{{ [celery_beat_control_dir ~ '/exec', __celery_beat_name] if celery_beat_control_dir else [] }}"

# All that a host gets, as the role service takes it.
__celery_beat_service:
  owner: "celery_beat{{ __celery_beat_suffix }}"

  place:
    when: "{{ celery_beat_enabled | bool }}"
    directories:
      - path: "{{ celery_beat_schedule_dir }}"
        mode: "0750"
        user: "{{ celery_beat_user }}"
        group: "{{ celery_beat_group }}"
    trees:
      - path: "{{ celery_beat_schedule_dir }}"
        user: "{{ celery_beat_user }}"
        group: "{{ celery_beat_group }}"

  definitions:
    - name: "{{ __celery_beat_name }}"
      description: Celery beat of {{ celery_beat_module }}
      # No pid file: one that a crash left behind would keep beat from starting; it sees another beat by itself.
      command:
        - "{{ celery_beat_home }}/venv/bin/celery"
        - -A
        - "{{ celery_beat_module }}"
        - beat
        - -l
        - "{{ celery_beat_log_level }}"
        - -s
        - "{{ celery_beat_schedule_dir }}/schedule"
        - -S
        - rabbitry_beat:scheduler
        - --pidfile=
      user: "{{ celery_beat_user }}"
      group: "{{ celery_beat_group }}"
      working_dir: "{{ celery_beat_home }}/current"
      environment:
        RABBITRY_READY_FILE: &ready_file "{{ __celery_beat_layout.run }}/{{ __celery_beat_name }}/ready"
        RABBITRY_BEAT_FAILOVER: "{{ 'yes' if celery_beat_failover | bool else omit }}"
      environment_file: "{{ celery_beat_environment_file }}"
      umask: "0027"
      runtime_dirs: ["{{ __celery_beat_name }}"]
      wait_for: "{{ celery_beat_wait_for }}"
      ready:
        file: *ready_file
        timeout: 60
      watch: "{{ celery_beat_home | rabbitry.stack.celery_watched(beat=true) }}"
      when: "{{ celery_beat_enabled | bool }}"
