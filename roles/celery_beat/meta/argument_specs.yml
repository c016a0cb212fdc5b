argument_specs:
  main:
    short_description: The one scheduler of a Celery application
    options:
      celery_beat_enabled:
        description: Whether beat runs; when not, its service is removed, and the file of its last runs stays.
        type: bool
        default: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_beat_enabled
      celery_beat_app:
        description: Name of the application where a host has several (see the role celery_app); empty for the only one.
        type: str
        default: ""
      celery_beat_home:
        description: Directory of the application (see the role celery_app).
        type: path
        default: /opt/rabbitry
      celery_beat_user:
        description: Account that beat runs as.
        type: str
        default: celery
      celery_beat_group:
        description: That account's group.
        type: str
        default: celery
      celery_beat_module:
        description: The Celery application, as `celery -A` takes it; by default the one that the role celery_app has put on the host.
        type: str
      celery_beat_environment_file:
        description: File with the variables of the application.
        type: path
        default: /etc/rabbitry/celery.env
      celery_beat_schedule_dir:
        description: Directory in which beat keeps when it last sent what.
        type: path
        default: /var/lib/rabbitry/beat
      celery_beat_log_level:
        description: How much is logged.
        type: str
        choices: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
        default: INFO
      celery_beat_failover:
        description: >-
          Whether beats of several hosts agree by a lock in Redis which one is active (celery-redbeat); its schedule is
          the application's settings, what was sent last is in Redis and not in a file.
        type: bool
        default: false
      celery_beat_wait_for:
        description: Addresses `host:port` that must answer before beat starts.
        type: list
        elements: str
        default: []
      celery_beat_control_dir:
        description: Internal. Where the programs `exec` and `restart` are that take a service's name, when beat is in a container.
        type: str
        default: ""
