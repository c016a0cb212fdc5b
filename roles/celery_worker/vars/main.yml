__celery_worker_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__celery_worker_suffix: "{{ '-' ~ celery_worker_app if celery_worker_app else '' }}"

__celery_worker_fitted: >-
  {{ celery_worker_workers | rabbitry.stack.celery_fitted_workers(__celery_worker_installed.applications | default(none),
    app=celery_worker_app, longest_task=celery_worker_longest_task | int) }}
