---
argument_specs:
  main:
    short_description: Redis, ready and behind a password
    description:
      - Installs Redis, configures it as a result backend, starts it and waits until it answers.
    author: Rabbitry
    options:
      ## Package
      redis_package:
        description: >-
          `valkey` installs Valkey in place of Redis on Debian and Ubuntu; empty installs the system's usual package.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_package
        choices: ["", valkey]
      redis_newer_packages:
        description: Installed packages to upgrade, each as `name=version`. Redis is stopped for the upgrade.
        type: list
        elements: str
        default: []

      ## Network and password
      redis_bind:
        description: IP addresses on which Redis listens, separated by spaces.
        type: str
        default: "127.0.0.1"
      redis_port:
        description: TCP port on which Redis listens.
        type: int
        default: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
      redis_password:
        description: Password that clients must send. You must set it; any characters are allowed.
        type: str
        default: ""
        no_log: true
      redis_default_login:
        description: >-
          Whether a single Redis lets clients without a password run all but administrative commands. `redis_password` then belongs to the
          user `rabbitry`.
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_default_logins

      ## TLS
      redis_tls:
        description: Whether `redis_port` uses TLS. Needs `redis_certificate`.
        type: bool
        default: false
      redis_tls_port:
        description: A second port with TLS, beside a plain `redis_port`; 0 for none.
        type: int
        default: 0
      redis_certificate:
        description: The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`. Renewing it needs no restart.
        type: dict
        default: {}
        no_log: true

      ## Data
      redis_data_dir:
        description: Directory of the data; empty for the package's, such as `/var/lib/redis`. The role refuses a change that would leave data behind.
        type: str
        default: ""
      redis_persist:
        description: Whether the data is saved to disk, in an append-only file and in snapshots.
        type: bool
        default: true
      redis_flush_each_write:
        description: Whether a write is on the disk before Redis answers, as a broker needs it. Otherwise Redis flushes once a second.
        type: bool
        default: false
      redis_databases:
        description: Number of databases.
        type: int
        default: 16

      ## Limits and further settings
      redis_max_memory:
        description: Memory use above which Redis refuses writes, in bytes or as `512mb`; 0 for no limit. No key is evicted.
        type: str
        default: "0"
      redis_open_files:
        description: Most files that Redis may have open. Each connection needs one.
        type: int
        default: 65535
      redis_start_timeout:
        description: Seconds to wait for Redis to start.
        type: int
        default: 60
      redis_settings:
        description: >-
          Further directives of redis.conf, such as `{timeout: 300}`. A list repeats its directive.
        type: dict
        default: {}

      ## Replication and Sentinel
      redis_nodes:
        description: Addresses of all Redis hosts. Two or more replicate, with a Sentinel on each. The first is master until Sentinel elects another.
        type: list
        elements: str
        default: []
      redis_address:
        description: This host's entry in `redis_nodes`, at which other hosts and clients reach it.
        type: str
        default: ""
      redis_sentinel_port:
        description: TCP port on which Sentinel listens. It uses TLS if `redis_tls` is true.
        type: int
        default: 26379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_sentinel_port
      redis_sentinel_tls_port:
        description: A second Sentinel port with TLS, beside a plain `redis_sentinel_port`; 0 for none.
        type: int
        default: 0
      redis_master_name:
        description: Name under which clients ask Sentinel for the master.
        type: str
        default: stack
      redis_down_after:
        description: Milliseconds without an answer after which Sentinel considers the master down.
        type: int
        default: 3000

      ## Internal
      redis_users:
        description: Internal. The lines of an ACL for the users `rabbitry-NAME` of applications. Those of removed applications are deleted.
        type: str
        default: ""
        no_log: true
      redis_former_password:
        description: Internal. The previous `redis_password`. The running Redis accepts both until tasks/settings.yml runs.
        type: str
        default: ""
        no_log: true
      redis_default_login_changes:
        description: Internal. Whether `redis_default_login` differs from the last run. The user `rabbitry` then stays until tasks/settings.yml runs.
        type: bool
        default: false
      redis_reach:
        description: Internal. Address at which the role connects to Redis; empty for the first of `redis_bind`.
        type: str
        default: ""
      redis_restart:
        description: Internal. Command that restarts Redis in a container, as a list of words.
        type: list
        elements: str
        default: []
      redis_ledger_dir:
        description: Internal. Directory for the record of what the role has set up; empty for the host's usual one.
        type: path
        default: ""
      redis_wait:
        description: Internal. Whether the role waits until Redis answers. If false, the playbook waits later.
        type: bool
        default: true
