flower_enabled: true
flower_app: ""
flower_home: "{{ __flower_layout.home ~ ('/apps/' ~ flower_app if flower_app else '') }}"
flower_user: "{{ __flower_layout.user or 'celery' ~ __flower_suffix }}"
flower_group: "{{ __flower_layout.group or 'celery' ~ __flower_suffix }}"
flower_module: "{{ __flower_installed.applications[flower_app].module | default('sample') }}"
flower_environment_file: "{{ __flower_layout.configuration }}/celery{{ __flower_suffix }}.env"
flower_bind: 127.0.0.1
flower_port: 5555
flower_reach: ""
flower_url_prefix: ""
flower_task_events: true
flower_certificate: {}
flower_user_name: flower
flower_password: ""
flower_metrics_login: false
flower_persist: true
flower_broker_api: ""
flower_broker_api_user: ""
flower_broker_api_password: ""
flower_ca_file: ""
flower_wait_for: []
