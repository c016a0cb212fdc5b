__celery_worker_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__celery_worker_suffix: "{{ '-' ~ celery_worker_app if celery_worker_app else '' }}"

__celery_worker_fitted: >-
  {{ celery_worker_workers | rabbitry.stack.celery_fitted_workers(__celery_worker_installed.applications | default(none),
    app=celery_worker_app, longest_task=celery_worker_longest_task | int) }}

# All that a host gets, as the role service takes it.
__celery_worker_service:
  owner: "celery_worker{{ __celery_worker_suffix }}"
  # No packages or files: the role celery_app brings them. There is one service for each worker, and one for each other program.
  # The filter is in plugins/plugin_utils/stack/celery_workers.py, and gives a worker this command line:
  #   HOME/venv/bin/celery -A MODULE worker -n NAME@%h -Q QUEUES [-P POOL] -l LEVEL -I rabbitry_probe [OPTIONS]
  definitions: >-
    {{ __celery_worker_fitted.workers | rabbitry.stack.celery_worker_services(
        app=celery_worker_app, home=celery_worker_home, user=celery_worker_user, group=celery_worker_group,
        module=celery_worker_module,
        environment_file=celery_worker_environment_file, longest_task=__celery_worker_fitted.longest_task,
        wait_for=celery_worker_wait_for, exact_keys=celery_worker_exact_keys, run=__celery_worker_layout.run,
        time_limit=celery_worker_time_limit | int)
      + celery_worker_programs | rabbitry.stack.celery_program_services(
        app=celery_worker_app, home=celery_worker_home, user=celery_worker_user, group=celery_worker_group,
        environment_file=celery_worker_environment_file, longest_task=__celery_worker_fitted.longest_task,
        wait_for=celery_worker_wait_for, bind=celery_worker_bind, launch=__celery_worker_layout.libexec ~ '/launch',
        run=__celery_worker_layout.run) }}
