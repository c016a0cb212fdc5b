# The variables of the role celery_beat, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Beat

# Whether beat runs. If false, its service is removed and its schedule file stays.
celery_beat_enabled: true

# Directory of the schedule file, in which beat records when it last sent each task. Usually `/var/lib/rabbitry/beat`.
celery_beat_schedule_dir: "{{ __celery_beat_layout.state }}/beat{{ __celery_beat_suffix }}"

# Whether beat runs on several hosts with celery-redbeat. A lock in Redis picks the active one, and Redis replaces the schedule
# file.
celery_beat_failover: false

# Lowest level that is logged. One of `DEBUG`, `INFO`, `WARNING`, `ERROR`, `CRITICAL`.
celery_beat_log_level: INFO

# Addresses, as `host:port`, that must accept connections before beat starts.
celery_beat_wait_for: []

## The application, as the role celery_app has set it up

# The application's `celery_app_name`; empty for a host's only application.
celery_beat_app: ""

# Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
celery_beat_module: "{{ __celery_beat_installed.applications[celery_beat_app].module | default('sample') }}"

# The application's directory, `celery_app_home`. Usually `/opt/rabbitry`.
celery_beat_home: "{{ __celery_beat_layout.home ~ ('/apps/' ~ celery_beat_app if celery_beat_app else '') }}"

# Unix account that beat runs as. Usually `celery`.
celery_beat_user: "{{ __celery_beat_layout.user or 'celery' ~ __celery_beat_suffix }}"

# Unix group of that account. Usually `celery`.
celery_beat_group: "{{ __celery_beat_layout.group or 'celery' ~ __celery_beat_suffix }}"

# File with the application's environment variables. Usually `/etc/rabbitry/celery.env`.
celery_beat_environment_file: "{{ __celery_beat_layout.configuration }}/celery{{ __celery_beat_suffix }}.env"

## Internal: only Rabbitry's own playbooks set these

# Directory of the scripts `exec` and `restart`, which reach beat in a container; empty on a plain host.
celery_beat_control_dir: ""
