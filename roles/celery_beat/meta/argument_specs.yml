argument_specs:
  main:
    short_description: The one scheduler of a Celery application
    options:
      ## Beat
      celery_beat_enabled:
        description: Whether beat runs. If false, its service is removed and its schedule file stays.
        type: bool
        default: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_beat_enabled
      celery_beat_schedule_dir:
        description: Directory of the schedule file, in which beat records when it last sent each task.
        type: path
        default: /var/lib/rabbitry/beat
      celery_beat_failover:
        description: Whether beat runs on several hosts with celery-redbeat. A lock in Redis picks the active one, and Redis replaces the schedule file.
        type: bool
        default: false
      celery_beat_log_level:
        description: Lowest level that is logged.
        type: str
        choices: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
        default: INFO
      celery_beat_wait_for:
        description: Addresses, as `host:port`, that must accept connections before beat starts.
        type: list
        elements: str
        default: []

      ## The application, as the role celery_app has set it up
      celery_beat_app:
        description: The application's `celery_app_name`; empty for a host's only application.
        type: str
        default: ""
      celery_beat_module:
        description: Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
        type: str
      celery_beat_home:
        description: The application's directory, `celery_app_home`.
        type: path
        default: /opt/rabbitry
      celery_beat_user:
        description: Unix account that beat runs as.
        type: str
        default: celery
      celery_beat_group:
        description: Unix group of that account.
        type: str
        default: celery
      celery_beat_environment_file:
        description: File with the application's environment variables.
        type: path
        default: /etc/rabbitry/celery.env

      ## Internal
      celery_beat_control_dir:
        description: Internal. Directory of the scripts `exec` and `restart`, which reach beat in a container; empty on a plain host.
        type: str
        default: ""
