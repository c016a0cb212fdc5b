__celery_worker_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__celery_worker_suffix: "{{ '-' ~ celery_worker_app if celery_worker_app else '' }}"

__celery_worker_fitted: >-
  {{ celery_worker_workers | rabbitry.stack.celery_fitted_workers(__celery_worker_installed.applications | default(none),
    app=celery_worker_app, longest_task=celery_worker_longest_task | int) }}

# What the services of all workers and programs have in common.
__celery_worker_common:
  user: "{{ celery_worker_user }}"
  group: "{{ celery_worker_group }}"
  working_dir: "{{ celery_worker_home }}/current"
  environment_file: "{{ celery_worker_environment_file }}"
  wait_for: "{{ celery_worker_wait_for }}"
  watch: "{{ celery_worker_home | rabbitry.stack.celery_watched }}"

# Each worker's own words take the place of those with `$`.
__celery_worker_command:
  - "{{ celery_worker_home }}/venv/bin/celery"
  - -A
  - "{{ celery_worker_module }}"
  - worker
  - -n
  - $NODE # NAME@%h
  - -Q
  - $QUEUES # with commas between them
  - $POOL # -P POOL, if the worker has one
  - -l
  - $LOG_LEVEL
  - -I
  - rabbitry_probe
  - $LIMITS # --concurrency, --autoscale, --time-limit, --soft-time-limit, --max-tasks-per-child and --max-memory-per-child
  - $WITHOUT # --without-heartbeat, --without-gossip and --without-mingle, as `quiet` and `gossip` say
  - $ARGUMENTS # the worker's `arguments`, and `-- broker_heartbeat=0` for the pools gevent, eventlet and solo

# The launcher gets each program's variables and command after these words.
__celery_worker_launcher: ["{{ __celery_worker_layout.libexec }}/launch", --path, "{{ celery_worker_home }}/venv/bin"]

# All that a host gets, as the role service takes it. No packages or files: the role celery_app brings them.
# The filters add each service's name, its limits and how to tell that it is ready.
__celery_worker_service:
  owner: "celery_worker{{ __celery_worker_suffix }}"
  definitions: >-
    {{ __celery_worker_fitted.workers | rabbitry.stack.celery_worker_services(__celery_worker_common, __celery_worker_command,
        app=celery_worker_app, module=celery_worker_module, exact_keys=celery_worker_exact_keys, run=__celery_worker_layout.run,
        longest_task=__celery_worker_fitted.longest_task, time_limit=celery_worker_time_limit | int)
      + celery_worker_programs | rabbitry.stack.celery_program_services(__celery_worker_common, __celery_worker_launcher,
        app=celery_worker_app, bind=celery_worker_bind, run=__celery_worker_layout.run, longest_task=__celery_worker_fitted.longest_task) }}
