celery_app_name: ""
celery_app_user: "{{ __celery_app_layout.user or 'celery' ~ __celery_app_suffix }}"
celery_app_group: "{{ __celery_app_layout.group or 'celery' ~ __celery_app_suffix }}"
celery_app_home: "{{ __celery_app_layout.home ~ ('/apps/' ~ celery_app_name if celery_app_name else '') }}"
celery_app_module: sample
celery_app_source: ""
celery_app_set: "5.7"
celery_app_requirements_file: ""
celery_app_venv: ""
celery_app_python: ""
celery_app_index: ""
celery_app_cache: "{{ lookup('ansible.builtin.env', 'HOME') }}/.cache/rabbitry"
celery_app_uv: ""
celery_app_broker_url: amqp://127.0.0.1:5672//
celery_app_result_backend: redis://127.0.0.1:6379/0
celery_app_trusted_ca: ""
celery_app_trusted_ca_file: ""
celery_app_settings: {}
celery_app_own_queues: "{{ __celery_app_defaults.defaults == 'celery' }}"
celery_app_defaults: {}
celery_app_task_log: true
celery_app_consumed: "{{ [] if celery_app_own_queues | bool else __celery_app_settings.queues }}"
celery_app_facts: {}
celery_app_pools: [prefork]
celery_app_beat: false
celery_app_open_files: 65536
celery_app_programs: []
celery_app_environment: {}
celery_app_database_url: ""
celery_app_directories: []
celery_app_writable: []
celery_app_despite_failures: false
celery_app_pair: {}
celery_app_later: []
celery_app_run: ""
celery_app_django_settings: ""
celery_app_secret_key: ""
celery_app_results: redis
celery_app_release_commands: []
celery_app_release_seconds: 1800
celery_app_release_first: true
celery_app_release_shared: false
celery_app_ca_file: ""
# `./inv render` writes the rest of this file from plugins/plugin_utils/schema/.
celery_app_install: auto
celery_app_groups: []
celery_app_extras: []
celery_app_python_mirror: ""
celery_app_packages: []
celery_app_user_groups: []
celery_app_public: []
celery_app_exclude: []
celery_app_keep_releases: 3
celery_app_deploy_deadline: 60
celery_app_smoke_tasks: []
celery_app_build_commands: []
celery_app_collectstatic: true
celery_app_task_outcomes: true
celery_app_keep_failed_arguments: false
celery_app_keep_failed_in_deploy: true
