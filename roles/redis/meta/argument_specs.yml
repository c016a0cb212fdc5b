---
argument_specs:
  main:
    short_description: Redis, ready and behind a password
    description:
      - Installs Redis, configures it as a result backend, starts it and waits until it answers.
    author: Rabbitry
    options:
      redis_package:
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_package
        choices: ["", valkey]
        description: The server, the platform's own when empty; Debian and Ubuntu have Valkey beside Redis.
      redis_bind:
        type: str
        default: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
        description: Addresses on which Redis listens, separated by blanks.
      redis_port:
        type: int
        default: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
        description: Port on which Redis listens.
      redis_tls:
        type: bool
        default: false
        description: Whether `redis_port` uses TLS; that needs a `redis_certificate`.
      redis_tls_port:
        type: int
        default: 0
        description: A second port, with TLS, beside a plain `redis_port`; 0 is none.
      redis_certificate:
        type: dict
        default: {}
        no_log: true
        description: The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`; a new one is taken without a restart.
      redis_password:
        type: str
        default: ""
        no_log: true
        description: Password of the default user, any characters; an empty one is refused.
      redis_former_password:
        type: str
        default: ""
        no_log: true
        description: >-
          Internal. The password before `redis_password`: the running Redis gets the new one without a restart, and accepts
          both until the entry point settings is run.
      redis_default_login:
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_default_logins
        description: >-
          Whether a single Redis takes clients without a password, for all but administrative commands.
          `redis_password` is then that of the user `rabbitry`.
      redis_default_login_changes:
        type: bool
        default: false
        description: >-
          Internal. Whether `redis_default_login` had the other value in the last run; the user `rabbitry` stays until the entry point `settings` runs.
      redis_data_dir:
        type: str
        default: ""
        description: Directory of the data, the platform's own when empty; data in another one is never left behind, the role refuses and says how to move it.
      redis_persist:
        type: bool
        default: true
        description: Keep the data on disk, by an append-only file and by snapshots.
      redis_max_memory:
        type: str
        default: "0"
        description: Memory above which writes are refused, such as 512mb; 0 is no limit.
      redis_databases:
        type: int
        default: 16
        description: Number of databases.
      redis_open_files:
        type: int
        default: 65535
        description: Limit of open files, which bounds the connections.
      redis_settings:
        type: dict
        default: {}
        description: More lines for redis.conf, by name.
      redis_nodes:
        type: list
        elements: str
        default: []
        description: >-
          Addresses of all hosts with this Redis. Several replicate, watched by a Sentinel on each; the first is the
          master when none is set up yet, later the sentinels say which one is.
      redis_address:
        type: str
        default: ""
        description: This host's entry in `redis_nodes`, by which other hosts and clients reach it.
      redis_sentinel_port:
        type: int
        default: 26379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_sentinel_port
        description: Port on which Sentinel listens, with TLS if `redis_port` has TLS.
      redis_sentinel_tls_port:
        type: int
        default: 0
        description: A second Sentinel port, with TLS, beside a plain `redis_sentinel_port`; 0 is none.
      redis_master_name:
        type: str
        default: stack
        description: What the sentinels call the master, and clients ask for.
      redis_down_after:
        type: int
        default: 3000
        description: Milliseconds of silence after which a sentinel takes the master for gone.
      redis_start_timeout:
        type: int
        default: 60
        description: Seconds until Redis must be ready.
      redis_reach:
        type: str
        default: ""
        description: Internal. Where the role reaches the server, if that is not the address that it listens on.
      redis_restart:
        type: list
        elements: str
        default: []
        description: Internal. The command that restarts the server, when no supervisor of the host does.
      redis_ledger_dir:
        type: path
        default: ""
        description: Internal. Where the role keeps what it knows of the server, when that is not the host's own ledger.
      redis_newer_packages:
        type: list
        elements: str
        default: []
        description: Installed packages that are to move to another release, as `name=version`; Redis is stopped for it.
      redis_wait:
        type: bool
        default: true
        description: Internal. Whether to wait until Redis answers; otherwise the caller does so later.
