# The variables of the role celery_worker, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Workers

# Workers of this host. Each becomes the service `stack-worker-NAME`, or `stack-worker-APP-NAME`; one that you take out is removed.
# README.md explains the keys of an entry: name, queues, concurrency, pool, autoscale, time_limit, soft_time_limit,
# max_tasks_per_child, max_memory_per_child, memory_limit, quiet, gossip, log_level, arguments, unit_options.
celery_worker_workers:
  - name: default

# Addresses, as `host:port`, that must accept connections before a worker starts.
celery_worker_wait_for: []

## Time limits

# Seconds that a stopping worker waits for its tasks, and the default time limit. With 0 the role sets no limit, and a worker waits
# 300 seconds or the application's longest limit.
celery_worker_longest_task: 0

# Seconds after which a task without a limit of its own is killed; 0 for none. By default `celery_worker_longest_task`.
celery_worker_time_limit: "{{ __celery_worker_fitted.time_limit }}"

## Other programs

# Other programs of the application, such as a web server. Each becomes the service `stack-program-NAME`; one that you take out is
# removed. README.md explains the keys of an entry: name, command, port, socket, health, domain, memory_limit, replicas.
celery_worker_programs: []

# IP address on which `celery_worker_programs` listen.
celery_worker_bind: 127.0.0.1

## The application, as the role celery_app has set it up

# The application's `celery_app_name`; empty for a host's only application.
celery_worker_app: ""

# Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
celery_worker_module: "{{ __celery_worker_installed.applications[celery_worker_app].module | default('sample') }}"

# The application's directory, `celery_app_home`. Usually `/opt/rabbitry`.
celery_worker_home: "{{ __celery_worker_layout.home ~ ('/apps/' ~ celery_worker_app if celery_worker_app else '') }}"

# Unix account that the workers run as. Usually `celery`.
celery_worker_user: "{{ __celery_worker_layout.user or 'celery' ~ __celery_worker_suffix }}"

# Unix group of that account. Usually `celery`.
celery_worker_group: "{{ __celery_worker_layout.group or 'celery' ~ __celery_worker_suffix }}"

# File with the application's environment variables. Usually `/etc/rabbitry/celery.env`.
celery_worker_environment_file: "{{ __celery_worker_layout.configuration }}/celery{{ __celery_worker_suffix }}.env"

## Internal: only Rabbitry's own playbooks set these

# Routing keys that are also the end of a longer one, as `mails` is of `bulk.mails`. Workers bind them exactly.
celery_worker_exact_keys: []
