# The variables of the role redis, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Package

# `valkey` installs Valkey in place of Redis on Debian and Ubuntu; empty installs the system's usual package.
redis_package: ""

# Installed packages to upgrade, each as `name=version`. Redis is stopped for the upgrade.
redis_newer_packages: []

## Network and password

# IP addresses on which Redis listens, separated by spaces.
redis_bind: 127.0.0.1

# TCP port on which Redis listens.
redis_port: 6379

# Password that clients must send. You must set it; any characters are allowed.
redis_password: ""

# Whether a single Redis lets clients without a password run all but administrative commands. `redis_password` then belongs to the
# user `rabbitry`.
redis_default_login: false

## TLS

# Whether `redis_port` uses TLS. Needs `redis_certificate`.
redis_tls: false

# A second port with TLS, beside a plain `redis_port`; 0 for none.
redis_tls_port: 0

# The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`. Renewing it needs no restart.
redis_certificate: {}

## Data

# Directory of the data; empty for the package's, such as `/var/lib/redis`. The role refuses a change that would leave data behind.
redis_data_dir: ""

# Whether the data is saved to disk, in an append-only file and in snapshots.
redis_persist: true

# Whether a write is on the disk before Redis answers, as a broker needs it. Otherwise Redis flushes once a second.
redis_flush_each_write: false

# Number of databases.
redis_databases: 16

## Limits and further settings

# Memory use above which Redis refuses writes, in bytes or as `512mb`; 0 for no limit. No key is evicted.
redis_max_memory: '0'

# Most files that Redis may have open. Each connection needs one.
redis_open_files: 65535

# Seconds to wait for Redis to start.
redis_start_timeout: 60

# Further directives of redis.conf, such as `{timeout: 300}`. A list repeats its directive.
redis_settings: {}

## Replication and Sentinel

# Addresses of all Redis hosts. Two or more replicate, with a Sentinel on each. The first is master until Sentinel elects another.
redis_nodes: []

# This host's entry in `redis_nodes`, at which other hosts and clients reach it.
redis_address: ""

# TCP port on which Sentinel listens. It uses TLS if `redis_tls` is true.
redis_sentinel_port: 26379

# A second Sentinel port with TLS, beside a plain `redis_sentinel_port`; 0 for none.
redis_sentinel_tls_port: 0

# Name under which clients ask Sentinel for the master.
redis_master_name: stack

# Milliseconds without an answer after which Sentinel considers the master down.
redis_down_after: 3000

## Internal: only Rabbitry's own playbooks set these

# The lines of an ACL for the users `rabbitry-NAME` of applications. Those of removed applications are deleted.
redis_users: ""

# The previous `redis_password`. The running Redis accepts both until tasks/settings.yml runs.
redis_former_password: ""

# Whether `redis_default_login` differs from the last run. The user `rabbitry` then stays until tasks/settings.yml runs.
redis_default_login_changes: false

# Address at which the role connects to Redis; empty for the first of `redis_bind`.
redis_reach: ""

# Command that restarts Redis in a container, as a list of words.
redis_restart: []

# Directory for the record of what the role has set up; empty for the host's usual one.
redis_ledger_dir: ""

# Whether the role waits until Redis answers. If false, the playbook waits later.
redis_wait: true
