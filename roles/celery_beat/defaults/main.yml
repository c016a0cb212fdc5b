# A stack overrides this with the setting `stack_beat_enabled`.
celery_beat_enabled: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_beat_enabled
# A stack overrides this with the application's `name`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_beat_app: ""
# A stack overrides this with the application's `home`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_beat_home: "{{ __celery_beat_layout.home ~ ('/apps/' ~ celery_beat_app if celery_beat_app else '') }}"
# A stack overrides this with `user` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_beat_user: "{{ __celery_beat_layout.user or 'celery' ~ __celery_beat_suffix }}"
# A stack overrides this with `group` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_beat_group: "{{ __celery_beat_layout.group or 'celery' ~ __celery_beat_suffix }}"
# A stack overrides this with the setting `stack_app_module`.
celery_beat_module: "{{ __celery_beat_installed.applications[celery_beat_app].module | default('sample') }}"
celery_beat_environment_file: "{{ __celery_beat_layout.configuration }}/celery{{ __celery_beat_suffix }}.env"
celery_beat_schedule_dir: "{{ __celery_beat_layout.state }}/beat{{ __celery_beat_suffix }}"
celery_beat_log_level: INFO
# A stack overrides this with `failover` of celery_beat in plugins/plugin_utils/plan/application_roles.py.
celery_beat_failover: false
# A stack overrides this with `wait_for` of celery_beat in plugins/plugin_utils/plan/application_roles.py.
celery_beat_wait_for: []
# A stack overrides this with `control_dir` of celery_beat in plugins/plugin_utils/plan/application_roles.py.
celery_beat_control_dir: ""
