# A stack overrides this with the application's `name`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_worker_app: ""
# A stack overrides this with the application's `home`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_worker_home: "{{ __celery_worker_layout.home ~ ('/apps/' ~ celery_worker_app if celery_worker_app else '') }}"
# A stack overrides this with `user` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_worker_user: "{{ __celery_worker_layout.user or 'celery' ~ __celery_worker_suffix }}"
# A stack overrides this with `group` of celery_app in plugins/plugin_utils/plan/application_roles.py.
celery_worker_group: "{{ __celery_worker_layout.group or 'celery' ~ __celery_worker_suffix }}"
# A stack overrides this with the setting `stack_app_module`.
celery_worker_module: "{{ __celery_worker_installed.applications[celery_worker_app].module | default('sample') }}"
celery_worker_environment_file: "{{ __celery_worker_layout.configuration }}/celery{{ __celery_worker_suffix }}.env"
# A stack overrides this with the setting `stack_workers`.
celery_worker_workers:
  - name: default
# A stack overrides this with `programs` of celery_worker in plugins/plugin_utils/plan/application_roles.py.
celery_worker_programs: []
# A stack overrides this with the setting `stack_bind`.
celery_worker_bind: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
# A stack overrides this with the setting `stack_longest_task`.
celery_worker_longest_task: 0
# A stack overrides this with the application's `time_limit`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_worker_time_limit: "{{ __celery_worker_fitted.time_limit }}"
# A stack overrides this with `wait_for` of celery_worker in plugins/plugin_utils/plan/application_roles.py.
celery_worker_wait_for: []
# A stack overrides this with the application's `exact_keys`, from plugins/plugin_utils/stack/apps.py and fitting.py.
celery_worker_exact_keys: []
