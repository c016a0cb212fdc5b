# A stack overrides this with the setting `stack_flower_enabled`.
flower_enabled: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_enabled
# A stack overrides this with the application's `name`, from plugins/plugin_utils/stack/apps.py and fitting.py.
flower_app: ""
# A stack overrides this with the application's `home`, from plugins/plugin_utils/stack/apps.py and fitting.py.
flower_home: "{{ __flower_layout.home ~ ('/apps/' ~ flower_app if flower_app else '') }}"
# A stack overrides this with `user` of celery_app in plugins/plugin_utils/plan/application_roles.py.
flower_user: "{{ __flower_layout.user or 'celery' ~ __flower_suffix }}"
# A stack overrides this with `group` of celery_app in plugins/plugin_utils/plan/application_roles.py.
flower_group: "{{ __flower_layout.group or 'celery' ~ __flower_suffix }}"
# A stack overrides this with the setting `stack_app_module`.
flower_module: "{{ __flower_installed.applications[flower_app].module | default('sample') }}"
flower_environment_file: "{{ __flower_layout.configuration }}/celery{{ __flower_suffix }}.env"
# A stack overrides this with `bind` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_bind: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
# A stack overrides this with the setting `stack_flower_port`.
flower_port: 5555  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_port
# A stack overrides this with `reach` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_reach: ""
# A stack overrides this with the setting `stack_flower_url_prefix`.
flower_url_prefix: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_url_prefix
# A stack overrides this with `task_events` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_task_events: true
# A stack overrides this with `certificate` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_certificate: {}
# A stack overrides this with the setting `stack_flower_user`.
flower_user_name: "flower"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_user
# A stack overrides this with `password` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_password: ""
# A stack overrides this with `flower_metrics_login` of ports in plugins/plugin_utils/plan/ports.py.
flower_metrics_login: false
flower_persist: true
# A stack overrides this with `broker_api` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_broker_api: ""
# A stack overrides this with `broker_api_user` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_broker_api_user: ""
# A stack overrides this with `broker_api_password` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_broker_api_password: ""
# A stack overrides this with `ca_file` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_ca_file: ""
# A stack overrides this with `wait_for` of flower in plugins/plugin_utils/plan/application_roles.py.
flower_wait_for: []
