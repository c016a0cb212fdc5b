# The variables of the role backup, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Schedule

# Whether daily backups are made. If false, the service is removed and existing backups stay.
backup_enabled: true

# Time of the daily backup, as `HH:MM` in the host's time zone.
backup_at: 03:15

# How many daily backups to keep, each the newest of its day. Days without a backup do not count.
backup_days: 7

# How many weekly backups to keep, each the newest of its week.
backup_weeks: 4

# How many monthly backups to keep, each the newest of its month.
backup_months: 6

## Storage

# Directory of the backups. Only its owner can read it. Usually `/var/backups/rabbitry`.
backup_directory: "{{ __backup_layout.prefix }}/var/backups/rabbitry"

# Key with which backups are encrypted; empty for no encryption.
backup_key: ""

# Shell command that copies each new backup elsewhere. `$1` is the backup's directory.
backup_command: ""

# Name of the environment that is written into each backup, and that `restore` asks for.
backup_environment: local

## RabbitMQ

# Host of RabbitMQ's management API; empty to leave RabbitMQ out.
backup_broker_host: 127.0.0.1

# TCP port of RabbitMQ's management API.
backup_broker_port: 15672

# Name of a RabbitMQ user with the tag administrator.
backup_broker_user: admin

# Password of `backup_broker_user`. Needed to back RabbitMQ up.
backup_broker_password: ""

## Redis

# Addresses of the Redis servers. Of several, the master is backed up.
backup_redis_hosts: [127.0.0.1]

# TCP port of Redis.
backup_redis_port: 6379

# Password of Redis.
backup_redis_password: ""

# Numbers of Redis databases to leave out, such as those with queued tasks, which must not run twice.
backup_redis_without: []

## Applications

# Each application's home directory, by its name. Their data directories and beat's last run times on this host are backed up.
backup_applications: {}

## The service

# Whether the management API and Redis use TLS, with certificates that this host trusts.
backup_tls: false

# Addresses, as `host:port`, that must accept connections before the service starts.
backup_wait_for: []

# Path of the Python, 3.11 or newer, that runs the service.
backup_python: /usr/bin/python3

## Internal: only Rabbitry's own playbooks set these

# For each application its `name`, Redis database `db`, and RabbitMQ `vhost` and `user`. `restore` selects an application's data by
# them.
backup_owners: []

# Whether another host backs up RabbitMQ and Redis. A backup here is then named after this host, and made only if there is data.
backup_only_data: false

# Names of all hosts that run applications, among which `restore` finds the new host for a data directory.
backup_app_hosts: []

# Path of the environment's inventory, relative to Rabbitry's folder.
backup_inventory: ""
