# The variables of the role celery_app, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## The application

# Where the code comes from: a directory or wheel on the machine that runs Ansible, `git+https://…@ref`, a package such as
# `shop==1.4.2`, or `existing:/srv/shop` on the host. Empty for the sample application.
celery_app_source: ""

# Module of the Celery application, as for `celery -A`.
celery_app_module: sample

# Name that tells several applications on a host apart, in their accounts and paths; empty for the only one.
celery_app_name: ""

# Further environment variables of the application. Values may have any characters.
celery_app_environment: {}

## Broker and result backend

# URL of the broker, with user and password. The filter `amqp_url` builds one.
celery_app_broker_url: amqp://127.0.0.1:5672//

# URL of the result backend, with its password, in which special characters are percent-encoded.
celery_app_result_backend: redis://127.0.0.1:6379/0

# `redis` stores results in `celery_app_result_backend`; `settings` stores them where the application's settings say. Rabbitry's
# test tasks always use that backend.
celery_app_results: redis

# CA certificates, as PEM text, that signed those of the broker and result backend; empty without TLS.
celery_app_trusted_ca: ""

# Path on the host to which `celery_app_trusted_ca` is written, for use in URLs and settings; empty for no file.
celery_app_trusted_ca_file: ""

## Celery's settings

# Celery settings from the filter `celery_settings`, importable as `stack_settings`. With them the application gets the stack's
# defaults in place of Celery's.
celery_app_settings: {}

# Choices for settings that the application leaves open: `defaults` (`celery` or `stack`; by default as it was set up),
# `acknowledge` (`early` or `late`), `queue_type` and `scheduler`.
celery_app_defaults: {}

## Django and database

# Django's settings module, passed as DJANGO_SETTINGS_MODULE; empty without Django.
celery_app_django_settings: ""

# Django's secret key, passed as SECRET_KEY; empty sets no variable.
celery_app_secret_key: ""

# URL of the application's database, passed as DATABASE_URL; empty sets no variable.
celery_app_database_url: ""

## Python and packages

# Python on the host, 3.11 or newer, as `/usr/bin/python3.12` or `3.12`; empty for what the project asks for, or else the system's.
# uv downloads a missing version.
celery_app_python: ""

# Path of an existing virtual environment on the host, with Celery, to use unchanged; empty builds one.
celery_app_venv: ""

# Celery version, with pinned dependencies, for an application that pins none. One of `5.7`, `5.6`.
celery_app_set: '5.7'

# Requirements file on the machine that runs Ansible; empty for the project's uv.lock, poetry.lock, requirements.txt or
# pyproject.toml.
celery_app_requirements_file: ""

# URL of the Python package index, with its login if it needs one; empty for the default of pip and uv.
celery_app_index: ""

# File on the host with the CA certificates for package downloads; empty for the system's.
celery_app_ca_file: ""

# Directory for downloads and builds on the machine that runs Ansible.
celery_app_cache: "{{ lookup('ansible.builtin.env', 'HOME') }}/.cache/rabbitry"

# Constraints files for the requirements, like those of `pip install -c`. Paths begin at the application's folder.
celery_app_constraints: []

# Additional dependency groups to install. Example: `[server]`.
celery_app_groups: []

# Extras of your package to install. Example: `[postgres]`.
celery_app_extras: []

# A mirror from which uv downloads Python if a host lacks the right version. It may also be a list of downloads that ends in
# `.json`.
celery_app_python_mirror: ""

# Operating system packages that the application needs. Example: `[libmagic1]`.
celery_app_packages: []

## Account and directories

# Unix account that runs the application. It is created if missing. Usually `celery`.
celery_app_user: "{{ __celery_app_layout.user or 'celery' ~ __celery_app_suffix }}"

# Unix group of that account. Usually `celery`.
celery_app_group: "{{ __celery_app_layout.group or 'celery' ~ __celery_app_suffix }}"

# Directory for the application's releases and virtual environments. Usually `/opt/rabbitry`.
celery_app_home: "{{ __celery_app_layout.home ~ ('/apps/' ~ celery_app_name if celery_app_name else '') }}"

# Directories outside the release that the application writes to, as paths or `{path, mode}`. They are created for its account, and
# kept unless empty.
celery_app_directories: []

# Folders inside the release that the application writes to. Each becomes a link into its data directory.
celery_app_writable: []

# Most files that each process may have open, up to the host's own limit.
celery_app_open_files: 65536

# Further Unix groups of the application's account. They must exist. Not used on macOS or in containers.
celery_app_user_groups: []

# Files and folders of a release that other accounts, such as a web server's, can read. Django's STATIC_ROOT is readable anyway.
# Examples: `[public]`, or `[.]` for all.
celery_app_public: []

## Releases

# Pools that the workers use, such as `gevent`. A release that lacks a pool's package is refused.
celery_app_pools: [prefork]

# Whether beat runs for this application, so that a release with a broken scheduler or schedule is refused. True by default in a
# stack.
celery_app_beat: false

# Commands, such as migrations, that run once as the application's account before a release is used. Each is a text or a list of
# words.
celery_app_release_commands: []

# Seconds after which a release command is killed and counts as failed.
celery_app_release_seconds: 1800

# Whether this host runs the release commands. Only one of the application's hosts should.
celery_app_release_first: true

# Whether other hosts run the application too. No host then uses a release before the release commands have run.
celery_app_release_shared: false

# Whether the application is copied, or built as a wheel and installed. `auto` builds a wheel of what can only be imported when it
# is installed, and copies the rest. One of `auto`, `copy`, `wheel`.
celery_app_install: auto

# Patterns of files that are not deployed. They are like those of .gitignore: `[fixtures/, "*.mp4"]`.
celery_app_exclude: []

# How many releases each host keeps. The one in use counts. `./inv rollback` can return to them.
celery_app_keep_releases: 3

# Commands that build each new release on each host. The release can still be written then: `[python manage.py compilemessages]`.
celery_app_build_commands: []

# Whether a Django project's static files are collected. That runs after the build commands, and needs a STATIC_ROOT.
celery_app_collectstatic: true

## Task logs and outcomes

# Whether workers log that a task was received, has succeeded or is retried. They always log unexpected exceptions.
celery_app_task_log: true

# Whether workers record task outcomes. They count in Redis how tasks end and how long they wait and run. `deploy`, `tasks
# --failed`, `status` and the alerts know of failed tasks only by this record.
celery_app_task_outcomes: true

# Whether failed and killed tasks are saved with their arguments, so that you can resend them. They stay in Redis for eight days,
# for `./inv tasks --failed --again`.
celery_app_keep_failed_arguments: true

## Internal: only Rabbitry's own playbooks set these

# The settings that may have a value for development, such as `DEBUG`; `*` stands for all.
celery_app_allow_development: ['*']

# Path of uv on the host; empty for the one on PATH, or else one that the role installs in the application's home.
celery_app_uv: ""

# Whether the application's settings name its queues, and not `celery_app_settings`. True with Celery's defaults.
celery_app_own_queues: "{{ __celery_app_defaults.defaults == 'celery' }}"

# Queues that workers consume. A note names any other queue that the application sends tasks to; empty for no notes.
celery_app_consumed: "{{ [] if celery_app_own_queues | bool else __celery_app_settings.queues }}"

# Where the import's report is saved on the machine that runs Ansible, as `directory` and the application's `label`; empty saves
# none.
celery_app_facts: {}

# Commands of the application's other services, such as `gunicorn shop.wsgi`. A release that lacks one is refused.
celery_app_programs: []

# Whether a deployment keeps a release whose tasks fail.
celery_app_despite_failures: false

# Digests `{release, venv}` of a release on the host to roll back to; empty uses the source.
celery_app_pair: {}

# Hosts that are deployed after this one. The error names them if this host fails.
celery_app_later: []

# ID of one deployment, the same on all its hosts.
celery_app_run: ""

# How many seconds `deploy` gives a new worker to start. If the worker does not consume its queues by then, `deploy` rolls back.
celery_app_deploy_deadline: 60

# Your own tasks that `deploy` and `smoke` send as a test, and that must succeed. Example: `[{name: shop.tasks.check_database}]`.
# The default `timeout` is 30 seconds. Arguments are no place for secrets.
celery_app_smoke_tasks: []

# With `false`, the same as `stack_keep_failed_arguments: false`.
celery_app_keep_failed_in_deploy: true
