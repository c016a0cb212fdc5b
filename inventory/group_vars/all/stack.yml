# The variables of a stack with their defaults. Written by `./inv render` from plugins/plugin_utils/schema/.
# Set your own values in group_vars/ENV.yml, or for a group or a host; `./inv describe` prints the result.

## Environment and containers
# The environment's name. It keeps secrets and state apart; `inv` gives the inventory file's name.
stack_env: "{{ lookup('ansible.builtin.env', 'RABBITRY_ENV', default=inventory_file | basename | splitext | first) }}"
# The project that owns these hosts. `init --env` writes it. A host with the stack of another project is refused.
stack_project: ""
# Where the stack runs. `compose` is in containers on this machine, as with `./inv up --on compose`. One of `hosts`, `compose`.
stack_runs_on: "{{ lookup('ansible.builtin.env', 'RABBITRY_ON') or 'hosts' }}"
# The HTTP proxy through which hosts download packages, with any credentials. If empty, your own machine uses your shell's proxy.
stack_proxy: ""
# The servers from which hosts download without `stack_proxy`, separated by commas.
stack_no_proxy: ""
# The memory limit of each container.
stack_container_memory: 1GB
# How many RabbitMQ nodes a stack in containers has. 3 are a cluster that survives the loss of one. One of `1`, `3`.
stack_broker_nodes: 1

## The broker
# Which message broker to use. `redis` stores the results anyway and is enough for a small project;
# docs/reference/redis-as-broker.md lists its limits. One of `rabbitmq`, `redis`.
stack_broker: rabbitmq
# A package to install instead of the system's Redis. Debian and Ubuntu have `valkey`. It cannot read the data of an existing Redis.
stack_redis_package: ""

## Managed servers
# The URL of a managed RabbitMQ, instead of the group `brokers`. docs/reference/managed-servers.md says what managed servers need,
# and where to put the passwords. Separate several nodes with `;`: `amqps://shop@one.example.org/shop;amqps://shop@…`.
stack_broker_url: ""
# The URL of the managed RabbitMQ's management API. Example: `https://broker.example.org`. Without it `status` and `smoke` skip the
# checks that need it.
stack_broker_api_url: ""
# The URL of a managed Redis, instead of the group `backends`. In `redis://redis.example.org:6379/0` the number is that of the first
# database.
stack_backend_url: ""
# Whether tasks and results use separate databases in the managed Redis. With `stack_broker: redis`, `separate` keeps the tasks in
# database 15 and downwards, and `shared` beside the results. One of `separate`, `shared`.
stack_broker_database: separate
# A file on your machine with the managed servers' CA; if empty, the hosts' CAs are used.
stack_managed_ca: ""

## Addresses and ports
# The address that all services listen on; by default loopback, and for RabbitMQ and Redis also `stack_address` if the stack has
# several hosts.
stack_bind: "{{ '127.0.0.1' | rabbitry.stack.unasked }}"
# The address at which other hosts reach this host. This may be a private network's address.
stack_address: "{{ ansible_host | default(inventory_hostname) }}"
# Whether access to ports without a password is restricted. `guarded`: ports without a login listen on `stack_address`, not on all
# addresses; Flower's /metrics asks for the password; RabbitMQ offers no anonymous login. `open`: none of these. One of `guarded`,
# `open`.
stack_ports: guarded
# The broker's port for AMQP.
stack_amqp_port: 5672
# The broker's port for the management API.
stack_management_port: 15672
# The port of Redis.
stack_redis_port: 6379
# The port of Sentinel, where several hosts run Redis.
stack_sentinel_port: 26379
# The port of Flower.
stack_flower_port: 5555

## Encryption
# Whether RabbitMQ and Redis use TLS; `both` also keeps their plain ports open. `only`: AMQP, the management API, Redis and Flower
# use TLS, and every client checks the host name. An existing stack goes from `off` to `both` to `only`. Empty: a new stack on
# several hosts gets `only`, one on a single host `off`, and an existing stack keeps what it has.
stack_tls: ""
# The broker's port for AMQP with TLS.
stack_amqp_tls_port: 5671
# The port of the management API with TLS.
stack_management_tls_port: 15671
# The port of Redis with TLS.
stack_redis_tls_port: 6380
# The port of Sentinel with TLS.
stack_sentinel_tls_port: 26380
# Your own certificate files, on your machine; if empty, Rabbitry issues the certificates. Example: `{certificate: /etc/ssl/db.crt,
# key: /etc/ssl/db.key, ca: /etc/ssl/company-ca.crt}`.
stack_tls_source: {}
# Additional names that the hosts' certificates are valid for. Example: `[broker.example.org]`.
stack_tls_names: []
# Whether the nodes of a RabbitMQ cluster use TLS with each other. The whole cluster has to stop to change it. Empty: a new cluster
# does unless `stack_tls` is `off`, and an existing one keeps what it has.
stack_cluster_tls: ""

## Accounts of the broker
# Passwords are generated once, unless a variable gives them, as from ansible-vault.

# The application's virtual host.
stack_vhost: "{{ (stack_broker_url | rabbitry.stack.managed_server).vhost or 'app' }}"
# The application's account at the broker.
stack_user: "{{ (stack_broker_url | rabbitry.stack.managed_server).user or 'app' }}"
# The broker's administrator.
stack_admin_user: admin
# The account that reads the broker's state.
stack_monitor_user: monitor
# The user name for Flower.
stack_flower_user: flower
# Whether RabbitMQ has `guest`, and Redis takes clients without a password. Tutorials assume that. Every account of the machine can
# then read and change all keys in Redis. Only for one host that listens on loopback.
stack_default_logins: false

## Objects of the broker
# The keys are RabbitMQ's own, and an entry without `vhost` is on `stack_vhost`. `./inv topology --plan` shows how the broker
# differs. roles/rabbitmq/README.md has an example of each.

# Additional virtual hosts.
stack_vhosts: []
# Additional RabbitMQ users. A user without `password` or `password_hash` gets a generated one: `./inv secrets user/NAME`.
stack_users: []
# Additional exchanges.
stack_exchanges: []
# Additional queues, which the stack's workers do not consume. The application's own are `stack_queues`.
stack_extra_queues: []
# Additional bindings.
stack_bindings: []
# Additional policies.
stack_policies: []
# Operator policies, which set limits that ordinary policies cannot exceed.
stack_operator_policies: []
# RabbitMQ parameters, such as shovels and federation upstreams.
stack_parameters: []
# Whether RabbitMQ objects that are not in the inventory are deleted. A queue with messages or consumers stays. Users and
# permissions that you remove go without it.
stack_prune: false

## Packages of RabbitMQ
# Where RabbitMQ's packages come from. `vendor` is a pinned release of the vendor's, or of a mirror. One of `distribution`,
# `vendor`.
stack_rabbitmq_source: distribution
# The repository that has the vendor's packages, or a mirror of it.
stack_rabbitmq_vendor_url: ""
# The RabbitMQ version to install from the vendor. Only the newest series gets the vendor's fixes. Brokers of 4.2 and 4.3 move to it
# with their data, and never back.
stack_rabbitmq_vendor_version: 4.4.2
# The Erlang version for the vendor's RabbitMQ.
stack_rabbitmq_vendor_erlang_version: 27.3.4
# A file with the packages' signing key; if empty, the vendor's key is used.
stack_rabbitmq_vendor_key: ""

## Several applications
# The list of applications, if the stack runs more than one. Each has its own virtual host, account, environment, workers, schedule
# and Flower: `[{name: shop, source: /home/me/shop, queues: [default, mails]}]`. The keys of an entry are the variables of an
# application without `stack_app_`, `stack_` and `_enabled`. A key that is not about the code, such as `prefetch`, has the
# variable's value unless the entry sets it. `vhost`, `user` and `module` are the entry's name. Each entry gets a free `db` of Redis
# and a `flower_port` once, and keeps them wherever it stands in the list.
stack_apps: []

## The application
# The folder, git URL or package of your code; if empty, a sample application runs. Examples: a directory of this machine,
# `git+https://…@ref`, a wheel, `shop==1.4.2`, or `existing:/srv/shop` on the hosts.
stack_app_source: ""
# The module that contains the Celery application.
stack_app_module: sample
# Whether the application is copied, or built as a wheel and installed. `auto` builds a wheel of what can only be imported when it
# is installed, and copies the rest. One of `auto`, `copy`, `wheel`.
stack_app_install: auto
# A requirements file to use instead of the one that Rabbitry finds. Rabbitry looks for uv.lock, poetry.lock, pylock.toml,
# requirements.txt and pyproject.toml.
stack_app_requirements: ""
# Constraints files for the requirements, like those of `pip install -c`. Paths begin at the application's folder.
stack_app_constraints: []
# Additional dependency groups to install. Example: `[server]`.
stack_app_groups: []
# Extras of your package to install. Example: `[postgres]`.
stack_app_extras: []
# An existing virtualenv on the hosts; if empty, Rabbitry builds one. Nothing is installed into it.
stack_app_venv: ""
# The Python version or interpreter path on the hosts; if empty, the project's files decide, or else the system's Python is used.
# Examples: `/usr/bin/python3.12`, `"3.12"`.
stack_app_python: ""
# A mirror from which uv downloads Python if a host lacks the right version. It may also be a list of downloads that ends in
# `.json`.
stack_app_python_mirror: ""
# The URL of the Python package index, with any credentials; if empty, each machine uses its own setting.
stack_app_index: ""
# Environment variables of the application. Each arrives as it is written: 0042, 1.10, no, several lines.
stack_app_environment: {}
# The URL by which the application connects to the broker.
stack_app_broker_url: >-
  {{ '<stack_app_broker_url>' if stack_apps else celery_app_broker_url | default(wiring_app_roles.celery_app.broker_url) }}
# The URL of the stack's result backend.
stack_app_backend_url: >-
  {{ '<stack_app_backend_url>' if stack_apps else celery_app_result_backend | default(wiring_app_roles.celery_app.result_backend) }}
# The URL of a Redis database for the application's own keys, such as its cache. These URLs have their passwords, and are for your
# own variables.
stack_app_redis_url: "{{ '<stack_app_redis_url>' if stack_apps else rabbitry_plan.redis_urls[wiring_app.label] }}"
# The URL of the application's SQL database. The application gets it as DATABASE_URL: `postgresql://shop:PASSWORD@db1/shop`. `up`
# first tries it from each host.
stack_app_database_url: ""
# Operating system packages that the application needs. Example: `[libmagic1]`.
stack_app_packages: []
# The Unix account of all the application's services; if empty, it gets one of its own. An account that exists is never changed or
# removed. Not used on macOS or in containers.
stack_app_run_as: ""
# Further Unix groups of the application's account. They must exist. Not used on macOS or in containers.
stack_app_user_groups: []
# Directories outside of the release that the application writes to. They are made for its account: `[/srv/shop/media]`.
stack_app_directories: []
# Folders inside the project that the application writes to. `up` finds some by itself. They outlive releases: `[upload]`.
stack_app_writable: []
# Values for development that a server may have, by the name of their setting, variable or program. A server refuses debugging, a
# web server for development, and a secret from a tracked file.
stack_app_allow_development: []
# Files and folders of a release that other accounts, such as a web server's, can read. Django's STATIC_ROOT is readable anyway.
# Examples: `[public]`, or `[.]` for all.
stack_app_public: []
# Patterns of files that are not deployed. They are like those of .gitignore: `[fixtures/, "*.mp4"]`.
stack_app_exclude: []
# What the application uses on the developer's machine, and `up` looks for on each server. `init --env` writes it. A new stack is
# refused until each is met; an existing one is warned.
stack_app_needs: []
# How many releases each host keeps. The one in use counts. `./inv rollback` can return to them.
stack_app_keep_releases: 3
# How many seconds `deploy` gives a new worker to start. If the worker does not consume its queues by then, `deploy` rolls back.
stack_app_deploy_deadline: 60
# Your own tasks that `deploy` and `smoke` send as a test, and that must succeed. Example: `[{name: shop.tasks.check_database}]`.
# The default `timeout` is 30 seconds. Arguments are no place for secrets.
stack_app_smoke_tasks: []
# Django's settings module; leave it empty if you do not use Django. The project's SECRET_KEY is generated like the passwords.
stack_app_django_settings: ""
# Commands that build each new release on each host. The release can still be written then: `[python manage.py compilemessages]`.
stack_app_build_commands: []
# Whether a Django project's static files are collected. That runs after the build commands, and needs a STATIC_ROOT.
stack_app_collectstatic: true
# Commands, such as migrations, that run once before each new release is used. They run on one host, as the application's account.
stack_app_release_commands: "{{ ['python -m django migrate --noinput'] if stack_app_django_settings else [] }}"
# Where task results are stored: in the stack's Redis, or where your Celery settings say; `auto` keeps a backend such as
# `django-db`. One of `auto`, `redis`, `settings`.
stack_app_results: auto
# Whose defaults apply to Celery settings that you have not set: Celery's or Rabbitry's; a new stack uses `celery`. `stack` gives
# the queue `default`, quorum queues, time limits and more. Empty: `stack` where a release up to 1.0 has set the application up. One
# of `celery`, `stack`.
stack_app_defaults: ""
# Beat's scheduler, like `celery beat -S`; if empty, your Celery settings decide.
stack_app_scheduler: ""
# Where the application is installed; on Linux, the default is /opt/rabbitry. On macOS it is `$(brew --prefix)/var/rabbitry`.
stack_home: ""
# The Celery version of an application that pins none. One of `5.6`, `5.7`.
stack_celery_set: ""

## Queues and workers
# The type of the queues; by default as your code declares them, or quorum in a cluster. One of `quorum`, `classic`.
stack_queue_type: "{{ {'5.7': 'quorum', '5.6': 'classic'}[stack_celery_set] | default('') | rabbitry.stack.unasked }}"
# How many brokers have a copy of each quorum queue. 0 means three, and five from five brokers on.
stack_quorum_group_size: 0
# The stack's topic exchange, after which the queue of dead letters is named. Tasks go through it with quorum queues or
# `stack_settings`, and otherwise keep Celery's own exchange.
stack_exchange: tasks
# How many dead letters RabbitMQ keeps. The limit is for each application; beyond it the oldest are deleted. A stack that was set up
# without a limit keeps all until you set one.
stack_dead_letter_limit: "{{ 100000 | rabbitry.stack.unasked }}"
# The application's queues; if empty, Rabbitry finds them in your code.
stack_queues: "{{ ['default', 'math'] if stack_app_source == '' else [] }}"
# The workers and their queues. A worker without `queues` consumes all queues that no other worker names.
stack_workers:
  - name: default
    queues: "{{ stack_queues }}"
    concurrency: "{{ 2 if stack_app_source == '' else 0 }}"
# Additional services that run your code, such as a web server. They run on the hosts of `workers`, or of a group `programs`:
# `{name: web, command: gunicorn shop.wsgi, port: 8000, health: /healthz, replicas: 2}`.
stack_programs: []
# How many tasks each worker process reserves.
stack_prefetch: 4
# Whether an interrupted task is lost (early) or runs again (late); a new stack uses `early`. With `late` a task may run twice. The
# application's own `task_acks_late` wins. Empty: as `stack_app_defaults` has it. One of `early`, `late`.
stack_acknowledge: ""
# Where workers record each task: `flower`, `log`, both or neither. That slows very short tasks. Without `flower`, Flower shows
# workers and queues but no tasks. Without `log`, no line says that a task was received, has succeeded or is retried; unexpected
# failures and your own lines stay.
stack_task_records: [flower, log]
# Whether workers record task outcomes. They count in Redis how tasks end and how long they wait and run. `deploy`, `tasks
# --failed`, `status` and the alerts know of failed tasks only by this record.
stack_task_outcomes: true
# Whether failed and killed tasks are saved with their arguments, so that you can resend them. They stay in Redis for eight days,
# for `./inv tasks --failed --again`.
stack_keep_failed_arguments: true
# With `false`, the same as `stack_keep_failed_arguments: false`.
stack_keep_failed_in_deploy: true
# How many seconds a shutdown or `down` waits for running tasks; if you set a value other than 0, it is also the time limit of tasks
# that have none. The worker waits longer if the application has a longer time limit.
stack_longest_task: "{{ 300 | rabbitry.stack.unasked }}"
# Your longest countdown in seconds; rarely needed. An `eta` counts too. RabbitMQ needs the number with `stack_app_defaults: stack`.
# On Redis it lengthens the visibility timeout, which only workers without Rabbitry's patches need.
stack_longest_countdown: 3600

## Beat and Flower
# Whether beat runs.
stack_beat_enabled: true
# Whether Flower runs.
stack_flower_enabled: true
# The URL path under which your reverse proxy serves Flower. Example: `/flower`.
stack_flower_url_prefix: ""

## Alerts and metrics
# The addresses that alerts are sent to. Each problem is sent once: `["mailto:ops@example.org", "https://example.org/hook"]`, also
# with `slack:` or `apprise:` before the URL. Secret addresses belong in a vault.
stack_watch_notify: []
# Your own thresholds for alerts. Example: `{wait_seconds: 900, ignore: [shop.import_*]}`.
# Defaults of its keys: {"failure_rise_percent": 10, "wait_seconds": 300, "schedule_late_seconds": 60, "schedule_failures": 3,
# "new_dead_letters": 1, "dead_letters": 100, "backup_copy_seconds": 3600, "host_silence_seconds": 90, "releases_differ_seconds":
# 60}
stack_alerts: {}
# A URL that each host requests every minute, so that an outside service notices a dead host. While something is wrong the host
# requests its /fail. Each host needs its own: `"https://hc-ping.com/KEY/{{ inventory_hostname }}?create=1"`.
stack_watch_ping: ""
# Whether workers that no longer take tasks are restarted automatically. That happens at most three times an hour.
stack_watch_restart: false
# Whether the stack serves metrics for Prometheus. RabbitMQ then has metrics too, and `up` writes targets, alert rules and a
# dashboard. The hosts of the group `monitoring` get a Prometheus, and one such host turns this on.
stack_metrics: "{{ groups['monitoring'] | default([]) | length > 0 }}"
# Whether each host runs the watcher, which sends alerts. By default it runs if a variable above needs it.
stack_watch: >-
  {{ stack_runs_on == 'hosts' and (stack_watch_notify != [] or stack_watch_ping != '' or stack_watch_restart | bool or stack_metrics | bool) }}
# The port on which the watcher serves its metrics.
stack_watch_port: 9672

## Backups
# The settings for daily backups; if empty, no daily backups are made. The first broker's host makes them, of RabbitMQ and Redis.
# `{at: "03:15"}` is enough.
# Defaults of its keys: {"at": "03:15", "directory": "/var/backups/rabbitry", "days": 7, "weeks": 4, "months": 6}
stack_backup: {}

## Shells of users
# Users who get `rabbitmqctl` and similar tools on the PATH of every shell. On Linux, the login shells of all users find the tools
# without that, by a file in /etc/profile.d.
stack_shell_path_users: []

## Limits of the broker
# How many files RabbitMQ, Redis and each of your processes may have open.
stack_open_files: 65536
# The memory use at which RabbitMQ blocks publishers.
stack_memory_high_watermark: 0.4
# Free disk space below which the broker blocks publishers.
stack_disk_free_limit: 200MB

## Generated files and passwords
# Where your machine keeps this environment's generated files. Its mode is 0700.
stack_state_dir: >-
  {{ lookup('ansible.builtin.env', 'RABBITRY_STATE',
    default=inventory_dir ~ ('/..' if inventory_dir | basename == 'inventory' else '') ~ '/.state/' ~ stack_env) }}
# The application's password at the broker.
stack_app_password: >-
  {{ (stack_broker_url | rabbitry.stack.managed_server).password
    or lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/app length=32 chars=ascii_letters,digits') }}
# The SECRET_KEY of a Django project.
stack_app_secret_key: >-
  {{ lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/secret_key length=50 chars=ascii_letters,digits') if stack_app_django_settings
  else '' }}
# The administrator's password.
stack_admin_password: "{{ lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/admin length=32 chars=ascii_letters,digits') }}"
# The monitoring account's password.
stack_monitor_password: "{{ lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/monitor length=32 chars=ascii_letters,digits') }}"
# The password of Redis.
stack_redis_password: >-
  {{ (stack_backend_url | rabbitry.stack.managed_server).password
    or lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/redis length=32 chars=ascii_letters,digits') }}
# The password for Flower; with several applications, each gets its own from it.
stack_flower_password: "{{ lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/flower length=32 chars=ascii_letters,digits') }}"
# The secret with which RabbitMQ nodes authenticate to each other. A single broker makes its own.
stack_erlang_cookie: >-
  {{ lookup('ansible.builtin.password', stack_state_dir ~ '/secrets/erlang_cookie length=40 chars=ascii_letters,digits') if groups['brokers']
  | default([]) | length > 1 or stack_runs_on == 'compose' else '' }}
