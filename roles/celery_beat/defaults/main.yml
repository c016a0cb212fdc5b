celery_beat_enabled: true
celery_beat_app: ""
celery_beat_home: "{{ __celery_beat_layout.home ~ ('/apps/' ~ celery_beat_app if celery_beat_app else '') }}"
celery_beat_user: "{{ __celery_beat_layout.user or 'celery' ~ __celery_beat_suffix }}"
celery_beat_group: "{{ __celery_beat_layout.group or 'celery' ~ __celery_beat_suffix }}"
celery_beat_module: "{{ __celery_beat_installed.applications[celery_beat_app].module | default('sample') }}"
celery_beat_environment_file: "{{ __celery_beat_layout.configuration }}/celery{{ __celery_beat_suffix }}.env"
celery_beat_schedule_dir: "{{ __celery_beat_layout.state }}/beat{{ __celery_beat_suffix }}"
celery_beat_log_level: INFO
celery_beat_failover: false
celery_beat_wait_for: []
celery_beat_control_dir: ""
