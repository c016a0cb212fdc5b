# The variables of the role flower, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Flower

# Whether Flower runs. If false, its service is removed.
flower_enabled: true

# Whether Flower makes all workers send task events. Without them it shows no tasks.
flower_task_events: true

# Whether Flower keeps its list of tasks across restarts.
flower_persist: true

# Addresses, as `host:port`, that must accept connections before Flower starts.
flower_wait_for: []

## Login

# User name for Flower's login.
flower_user_name: flower

# Password for Flower's login, in ASCII. You must set it.
flower_password: ""

# Whether `/metrics`, which shows the names of tasks and workers, needs the login too.
flower_metrics_login: true

## Network

# IP address on which Flower listens. Whoever logs in can run tasks, so keep it on loopback or use TLS.
flower_bind: 127.0.0.1

# TCP port on which Flower listens.
flower_port: 5555

# URL path of Flower behind a proxy, such as `/flower`; empty for `/`.
flower_url_prefix: ""

# TLS certificate, as the PEM texts `certificate`, `key` and `ca`; empty for plain HTTP. Renewing it needs no restart.
flower_certificate: {}

## Queue lengths

# URL of RabbitMQ's management API, such as `http://127.0.0.1:15672/api/`; empty shows no queue lengths.
flower_broker_api: ""

# RabbitMQ user for `flower_broker_api`, with the tag monitoring.
flower_broker_api_user: ""

# Password of `flower_broker_api_user`.
flower_broker_api_password: ""

# File on the host with the CA certificates for `flower_broker_api`; empty for the system's.
flower_ca_file: ""

## The application, as the role celery_app has set it up

# The application's `celery_app_name`; empty for a host's only application.
flower_app: ""

# Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
flower_module: "{{ __flower_installed.applications[flower_app].module | default('sample') }}"

# The application's directory, `celery_app_home`. Usually `/opt/rabbitry`.
flower_home: "{{ __flower_layout.home ~ ('/apps/' ~ flower_app if flower_app else '') }}"

# Unix account that Flower runs as. Usually `celery`.
flower_user: "{{ __flower_layout.user or 'celery' ~ __flower_suffix }}"

# Unix group of that account. Usually `celery`.
flower_group: "{{ __flower_layout.group or 'celery' ~ __flower_suffix }}"

# File with the application's environment variables. Usually `/etc/rabbitry/celery.env`.
flower_environment_file: "{{ __flower_layout.configuration }}/celery{{ __flower_suffix }}.env"

## Internal: only Rabbitry's own playbooks set these

# Address at which the role connects to Flower, such as the name in its certificate; empty for `flower_bind`.
flower_reach: ""
