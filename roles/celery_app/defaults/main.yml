# A stack overrides this with the application's `name`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_app_name: ""
# A stack overrides this with `user` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_user: "{{ __celery_app_layout.user or 'celery' ~ __celery_app_suffix }}"
# A stack overrides this with `group` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_group: "{{ __celery_app_layout.group or 'celery' ~ __celery_app_suffix }}"
# A stack overrides this with the application's `home`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_app_home: "{{ __celery_app_layout.home ~ ('/apps/' ~ celery_app_name if celery_app_name else '') }}"
# A stack overrides this with the setting `stack_app_module`.
celery_app_module: "sample"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_module
# A stack overrides this with the setting `stack_app_source`.
celery_app_source: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_source
# A stack overrides this with the setting `stack_celery_set`.
celery_app_set: "5.7"
# A stack overrides this with the setting `stack_app_requirements`.
celery_app_requirements_file: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_requirements
# A stack overrides this with the setting `stack_app_venv`.
celery_app_venv: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_venv
# A stack overrides this with the setting `stack_app_python`.
celery_app_python: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_python
# A stack overrides this with `index` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_index: ""
# A stack overrides this with `cache` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_cache: "{{ lookup('ansible.builtin.env', 'HOME') }}/.cache/rabbitry"
# A stack overrides this with `uv` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_uv: ""
# A stack overrides this with `broker_url` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_broker_url: amqp://127.0.0.1:5672//
# A stack overrides this with `result_backend` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_result_backend: redis://127.0.0.1:6379/0
# A stack overrides this with `trusted_ca` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_trusted_ca: ""
# A stack overrides this with `trusted_ca_file` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_trusted_ca_file: ""
# A stack overrides this with `settings` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_settings: {}
# A stack overrides this with the application's `own_queues`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_app_own_queues: "{{ __celery_app_defaults.defaults == 'celery' }}"
# A stack overrides this with `defaults` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_defaults: {}
# A stack overrides this with `task_log` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_task_log: true
# A stack overrides this with `consumed` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_consumed: "{{ [] if celery_app_own_queues | bool else __celery_app_settings.queues }}"
# A stack overrides this with `facts` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_facts: {}
# A stack overrides this with `pools` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_pools: [prefork]
# A stack overrides this with the setting `stack_beat_enabled`.
celery_app_beat: false
# A stack overrides this with the setting `stack_open_files`.
celery_app_open_files: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files
# A stack overrides this with `programs` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_programs: []
# A stack overrides this with `environment` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_environment: {}
# A stack overrides this with the setting `stack_app_database_url`.
celery_app_database_url: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_database_url
# A stack overrides this with the setting `stack_app_directories`.
celery_app_directories: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_directories
# A stack overrides this with the setting `stack_app_writable`.
celery_app_writable: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_writable
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
celery_app_despite_failures: false
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
celery_app_pair: {}
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
celery_app_later: []
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
celery_app_run: ""
# A stack overrides this with the setting `stack_app_django_settings`.
celery_app_django_settings: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_django_settings
# A stack overrides this with the setting `stack_app_secret_key`.
celery_app_secret_key: ""
# A stack overrides this with the setting `stack_app_results`.
celery_app_results: redis
# A stack overrides this with the setting `stack_app_release_commands`.
celery_app_release_commands: []
celery_app_release_seconds: 1800
# A stack overrides this with `release_first` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_release_first: true
# A stack overrides this with `release_shared` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_release_shared: false
# A stack overrides this with `ca_file` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_app_ca_file: ""
# `./inv render` writes the rest of this file from plugins/plugin_utils/schema/.
# A stack overrides this with the setting `stack_app_install`.
celery_app_install: auto
# A stack overrides this with the setting `stack_app_constraints`.
celery_app_constraints: []
# A stack overrides this with the setting `stack_app_groups`.
celery_app_groups: []
# A stack overrides this with the setting `stack_app_extras`.
celery_app_extras: []
# A stack overrides this with the setting `stack_app_python_mirror`.
celery_app_python_mirror: ""
# A stack overrides this with the setting `stack_app_packages`.
celery_app_packages: []
# A stack overrides this with the setting `stack_app_user_groups`.
celery_app_user_groups: []
# A stack overrides this with the setting `stack_app_public`.
celery_app_public: []
# A stack overrides this with the setting `stack_app_exclude`.
celery_app_exclude: []
# A stack overrides this with the setting `stack_app_keep_releases`.
celery_app_keep_releases: 3
# A stack overrides this with the setting `stack_app_deploy_deadline`.
celery_app_deploy_deadline: 60
# A stack overrides this with the setting `stack_app_smoke_tasks`.
celery_app_smoke_tasks: []
# A stack overrides this with the setting `stack_app_build_commands`.
celery_app_build_commands: []
# A stack overrides this with the setting `stack_app_collectstatic`.
celery_app_collectstatic: true
# A stack overrides this with the setting `stack_task_outcomes`.
celery_app_task_outcomes: true
# A stack overrides this with the setting `stack_keep_failed_arguments`.
celery_app_keep_failed_arguments: false
# A stack overrides this with the setting `stack_keep_failed_in_deploy`.
celery_app_keep_failed_in_deploy: true
