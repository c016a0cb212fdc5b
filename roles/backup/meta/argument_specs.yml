argument_specs:
  main:
    short_description: A backup of RabbitMQ, Redis and the applications' data directories each day
    options:
      ## Schedule
      backup_enabled:
        description: Whether daily backups are made. If false, the service is removed and existing backups stay.
        type: bool
        default: true
      backup_at:
        description: Time of the daily backup, as `HH:MM` in the host's time zone.
        type: str
        default: "03:15"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.at
      backup_days:
        description: How many daily backups to keep, each the newest of its day. Days without a backup do not count.
        type: int
        default: 7  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.days
      backup_weeks:
        description: How many weekly backups to keep, each the newest of its week.
        type: int
        default: 4  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.weeks
      backup_months:
        description: How many monthly backups to keep, each the newest of its month.
        type: int
        default: 6  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.months

      ## Storage
      backup_directory:
        description: Directory of the backups. Only its owner can read it.
        type: path
        default: /var/backups/rabbitry
      backup_key:
        description: Key with which backups are encrypted; empty for no encryption.
        type: str
        default: ""
        no_log: true
      backup_command:
        description: Shell command that copies each new backup elsewhere. `$1` is the backup's directory.
        type: str
        default: ""
        no_log: true
      backup_environment:
        description: Name of the environment that is written into each backup, and that `restore` asks for.
        type: str
        default: local

      ## RabbitMQ
      backup_broker_host:
        description: Host of RabbitMQ's management API; empty to leave RabbitMQ out.
        type: str
        default: 127.0.0.1
      backup_broker_port:
        description: TCP port of RabbitMQ's management API.
        type: int
        default: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
      backup_broker_user:
        description: Name of a RabbitMQ user with the tag administrator.
        type: str
        default: "admin"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_admin_user
      backup_broker_password:
        description: Password of `backup_broker_user`. Needed to back RabbitMQ up.
        type: str
        default: ""

      ## Redis
      backup_redis_hosts:
        description: Addresses of the Redis servers. Of several, the master is backed up.
        type: list
        elements: str
        default: [127.0.0.1]
      backup_redis_port:
        description: TCP port of Redis.
        type: int
        default: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
      backup_redis_password:
        description: Password of Redis.
        type: str
        default: ""
      backup_redis_without:
        description: Numbers of Redis databases to leave out, such as those with queued tasks, which must not run twice.
        type: list
        elements: int
        default: []

      ## Applications
      backup_applications:
        description: Each application's home directory, by its name. Their data directories and beat's last run times on this host are backed up.
        type: dict
        default: {}

      ## The service
      backup_tls:
        description: Whether the management API and Redis use TLS, with certificates that this host trusts.
        type: bool
        default: false
      backup_wait_for:
        description: Addresses, as `host:port`, that must accept connections before the service starts.
        type: list
        elements: str
        default: []
      backup_python:
        description: Path of the Python, 3.11 or newer, that runs the service.
        type: path
        default: /usr/bin/python3

      ## Internal
      backup_owners:
        description: >-
          Internal. For each application its `name`, Redis database `db`, and RabbitMQ `vhost` and `user`. `restore` selects an application's
          data by them.
        type: list
        elements: dict
        default: []
      backup_only_data:
        description: Internal. Whether another host backs up RabbitMQ and Redis. A backup here is then named after this host, and made only if there is data.
        type: bool
        default: false
      backup_app_hosts:
        description: Internal. Names of all hosts that run applications, among which `restore` finds the new host for a data directory.
        type: list
        elements: str
        default: []
      backup_inventory:
        description: Internal. Path of the environment's inventory, relative to Rabbitry's folder.
        type: str
        default: ""
  controller_files:
    short_description: Keep the controller's inventory and passwords for the backups, encrypted
    options:
      backup_controller_files:
        description: The answer of the filter `rabbitry.stack.controller_files`.
        type: str
        required: true
        no_log: true
