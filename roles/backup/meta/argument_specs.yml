argument_specs:
  main:
    short_description: A backup of RabbitMQ, Redis and the applications' data directories each day
    options:
      backup_enabled:
        description: Whether backups are made; when not, the service is removed, and backups stay.
        type: bool
        default: true
      backup_at:
        description: The time of the day, as the host's clock has it.
        type: str
        default: "03:15"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.at
      backup_directory:
        description: Directory of the backups; only its owner can read it.
        type: path
        default: /var/backups/rabbitry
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
      backup_key:
        description: The key that backups are encrypted with; empty for none. With a key the package `age` is installed.
        type: str
        default: ""
        no_log: true
      backup_command:
        description: Shell command that takes each backup to another place; its directory is `$1`.
        type: str
        default: ""
        no_log: true
      backup_applications:
        description: The homes of the applications by their names; a backup has their data directories and beat's times on this host.
        type: dict
        default: {}
      backup_owners:
        description: Internal. For each application its `name`, its Redis database `db`, and its `vhost` and `user` in RabbitMQ; `restore` goes by them.
        type: list
        elements: dict
        default: []
      backup_only_data:
        description: Internal. Whether another host saves RabbitMQ and Redis; a backup here is then named after this host, and made only if there is data.
        type: bool
        default: false
      backup_app_hosts:
        description: Internal. All hosts of the applications, by which `restore` finds the new host for a data directory.
        type: list
        elements: str
        default: []
      backup_environment:
        description: Name of the environment, which `restore` asks for.
        type: str
        default: local
      backup_inventory:
        description: Internal. The environment's inventory, as a path in the folder of Rabbitry.
        type: str
        default: ""
      backup_broker_host:
        description: Host of RabbitMQ's management API; empty where there is no RabbitMQ.
        type: str
        default: 127.0.0.1
      backup_broker_port:
        description: Port of that API.
        type: int
        default: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
      backup_broker_user:
        description: An administrator of the broker.
        type: str
        default: "admin"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_admin_user
      backup_broker_password:
        description: The administrator's password; needed with RabbitMQ.
        type: str
        default: ""
      backup_redis_hosts:
        description: Hosts of Redis; of several, the master is asked.
        type: list
        elements: str
        default: [127.0.0.1]
      backup_redis_port:
        description: Port of Redis.
        type: int
        default: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
      backup_redis_password:
        description: The password of Redis.
        type: str
        default: ""
      backup_redis_without:
        description: Databases of Redis that are left out, such as those with tasks, which must not run twice.
        type: list
        elements: int
        default: []
      backup_tls:
        description: Whether the API and Redis use TLS on these ports, with certificates that this host trusts.
        type: bool
        default: false
      backup_wait_for:
        description: Addresses `host:port` that must answer before the service starts.
        type: list
        elements: str
        default: []
      backup_python:
        description: The interpreter that runs it, Python 3.11 or newer.
        type: path
        default: /usr/bin/python3
  controller_files:
    short_description: Keep the controller's inventory and passwords for the backups, encrypted
    options:
      backup_controller_files:
        description: The answer of the filter `rabbitry.stack.controller_files`.
        type: str
        required: true
        no_log: true
