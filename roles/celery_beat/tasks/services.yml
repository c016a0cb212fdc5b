# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Beat is {{ celery_beat_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: "{{ __service_step | default('main') }}"
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: "celery_beat{{ __celery_beat_suffix }}"

    service_place:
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

    service_definitions:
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
