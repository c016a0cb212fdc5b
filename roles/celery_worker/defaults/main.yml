celery_worker_app: ""
celery_worker_home: "{{ __celery_worker_layout.home ~ ('/apps/' ~ celery_worker_app if celery_worker_app else '') }}"
celery_worker_user: "{{ __celery_worker_layout.user or 'celery' ~ __celery_worker_suffix }}"
celery_worker_group: "{{ __celery_worker_layout.group or 'celery' ~ __celery_worker_suffix }}"
celery_worker_module: "{{ __celery_worker_installed.applications[celery_worker_app].module | default('sample') }}"
celery_worker_environment_file: "{{ __celery_worker_layout.configuration }}/celery{{ __celery_worker_suffix }}.env"
celery_worker_workers:
  - name: default
celery_worker_programs: []
celery_worker_bind: 127.0.0.1
celery_worker_longest_task: 0
celery_worker_time_limit: "{{ __celery_worker_fitted.time_limit }}"
celery_worker_wait_for: []
celery_worker_exact_keys: []
