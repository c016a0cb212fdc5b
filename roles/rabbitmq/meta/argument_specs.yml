---
argument_specs:
  main:
    short_description: RabbitMQ, ready and with what was declared
    description:
      - Installs RabbitMQ, configures it, starts it and brings its definitions to what is declared.
    author: Rabbitry
    options:
      ## Virtual hosts, users and queues
      rabbitmq_vhosts:
        description: Virtual hosts to create.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the virtual host; any characters are allowed.
            type: str
            required: true
          default_queue_type:
            description: Type of queues that are declared without one.
            type: str
            choices: [classic, quorum, stream]
          description:
            description: What a new virtual host is for.
            type: str
          tags:
            description: The tags of a new virtual host.
            type: list
            elements: str
          may_keep_type:
            description: Whether to accept another default queue type on a RabbitMQ that is too old to change it.
            type: bool
            default: false
          limits:
            description: The limits `max-connections` and `max-queues`.
            type: dict
            default: {}
      rabbitmq_users:
        description: Users to create. The user `guest` is removed unless you list it.
        required_one_of: [[password, password_hash]]
        type: list
        elements: dict
        default: []
        options:
          name:
            type: str
            required: true
            description: Login name.
          password:
            description: Password; any characters are allowed. A user has either this or `password_hash`.
            type: str
            no_log: true
          password_hash:
            description: The password's hash from an export of RabbitMQ; empty for a user who cannot log in with a password.
            type: str
            no_log: true
          hashing_algorithm:
            description: How that hash was made; SHA-256 unless given.
            type: str
            choices: [rabbit_password_hashing_sha256, rabbit_password_hashing_sha512, rabbit_password_hashing_md5]
          tags:
            type: list
            elements: str
            default: []
            description: Management tags, such as administrator or monitoring.
          permissions:
            description: The user's permissions, one entry for each virtual host.
            type: list
            elements: dict
            default: []
            options:
              vhost:
                type: str
                required: true
                description: Virtual host.
              configure:
                description: Regular expression for the queues and exchanges that the user may declare and delete.
                type: str
                required: true
              write:
                description: Regular expression for those that the user may publish to.
                type: str
                required: true
              read:
                description: Regular expression for those that the user may consume from.
                type: str
                required: true
          topic_permissions:
            description: Routing keys that the user may use on a topic exchange.
            type: list
            elements: dict
            default: []
            options:
              vhost:
                type: str
                required: true
                description: Virtual host.
              exchange:
                type: str
                required: true
                description: Topic exchange.
              write:
                description: Regular expression for the routing keys of published messages.
                type: str
                required: true
              read:
                description: Regular expression for the routing keys of bindings.
                type: str
                required: true
          limits:
            description: The limits `max-connections` and `max-channels`.
            type: dict
            default: {}
      rabbitmq_admin_user:
        description: Name of an administrator in `rabbitmq_users`. Needed to prune, to replace a queue and to restart a cluster node by node.
        type: str
        default: ""
      rabbitmq_exchanges:
        description: Exchanges to declare, with the keys of RabbitMQ's definitions file.
        type: list
        elements: dict
        default: []
      rabbitmq_queues:
        description: Queues to declare, with the keys of RabbitMQ's definitions file.
        type: list
        elements: dict
        default: []
      rabbitmq_bindings:
        description: Bindings to declare, with the keys of RabbitMQ's definitions file.
        type: list
        elements: dict
        default: []
      rabbitmq_policies:
        description: Policies to set, with the keys of RabbitMQ's definitions file.
        type: list
        elements: dict
        default: []
      rabbitmq_operator_policies:
        description: Operator policies, which cap what users' policies may set. They have the keys of a policy.
        type: list
        elements: dict
        default: []
      rabbitmq_parameters:
        description: Runtime parameters, such as shovels and federation upstreams, each with `vhost`, `component`, `name` and `value`.
        type: list
        elements: dict
        default: []
      rabbitmq_remove_unlisted:
        description: Whether a user, permission, policy or parameter is deleted when you take it out of these lists. A stack always deletes the first two.
        type: bool
        default: true
      rabbitmq_prune:
        description: >-
          Whether all unlisted objects are deleted. A queue with messages or consumers stays, as does a virtual host with such a queue or with
          clients.
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_prune

      ## Packages
      rabbitmq_package_source:
        description: >-
          Whether the packages come from the distribution or from the RabbitMQ team. A broker with data can move only to `vendor`, and only if
          that version opens its data.
        type: str
        default: "distribution"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_source
        choices: [distribution, vendor]
      rabbitmq_vendor_url:
        description: >-
          Base URL of the RabbitMQ team's repositories or of a mirror, without a login. Needed for `vendor`; RabbitMQ's installation guide
          lists mirrors.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_url
      rabbitmq_vendor_version:
        description: Version of RabbitMQ to install from `vendor`, with or without the package's revision.
        type: str
        default: "4.4.2"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_version
      rabbitmq_vendor_erlang_version:
        description: Version of Erlang to install from `vendor`. One that this RabbitMQ does not support is refused.
        type: str
        default: "27.3.4"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_erlang_version
      rabbitmq_vendor_key:
        description: >-
          File on the machine that runs Ansible with the repositories' armoured public key; empty for RabbitMQ's signing key, which the role
          includes.
        type: path
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_key
      rabbitmq_newer_packages:
        description: Installed packages to upgrade, each as `name=version`. The node is stopped for the upgrade.
        type: list
        elements: str
        default: []

      ## Network
      rabbitmq_bind:
        description: >-
          IP addresses on which AMQP listens, with a space between them. The management API listens on the first one,
          which on Linux may be a host name.
        type: str
        default: "127.0.0.1"
      rabbitmq_port:
        description: TCP port for AMQP clients.
        type: int
        default: 5672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_amqp_port
      rabbitmq_management_port:
        description: TCP port of the management API and web interface.
        type: int
        default: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
      rabbitmq_metrics_bind:
        description: IP address, or on Linux a host name, on which the Prometheus plugin listens; empty for `rabbitmq_bind`.
        type: str
        default: ""
      rabbitmq_anonymous_login:
        description: Whether RabbitMQ 4 offers the mechanism ANONYMOUS, which logs a client in as `guest` if that user exists.
        type: bool
        default: false
      rabbitmq_tcp_keepalive:
        description: Whether the broker uses TCP keepalive to notice dead clients that send no heartbeats.
        type: bool
        default: false

      ## TLS
      rabbitmq_tls:
        description: Whether `rabbitmq_port` and `rabbitmq_management_port` use TLS. Needs `rabbitmq_certificate`.
        type: bool
        default: false
      rabbitmq_tls_port:
        description: A second AMQP port with TLS, beside a plain `rabbitmq_port`; 0 for none.
        type: int
        default: 0
      rabbitmq_management_tls_port:
        description: A second management port with TLS, beside a plain `rabbitmq_management_port`; 0 for none.
        type: int
        default: 0
      rabbitmq_certificate:
        description: The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`. Renewing it needs no restart.
        type: dict
        default: {}
        no_log: true

      ## Limits
      rabbitmq_consumer_timeout:
        description: Seconds that a consumer may leave a message unacknowledged. Set more than your longest task takes; a stack normally sets a year.
        type: int
        default: 1800
      rabbitmq_memory_high_watermark:
        description: Memory use above which publishers are blocked, as a fraction of the host's memory or as a size such as `2GB`.
        type: str
        default: "0.4"
      rabbitmq_disk_free_limit:
        description: >-
          Free disk space below which publishers are blocked, as a size or as a multiple of the host's memory such as `1.5`. A stack has a
          lower default.
        type: str
        default: 500MB
      rabbitmq_open_files:
        description: Most files that RabbitMQ may have open. Each connection needs one.
        type: int
        default: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files
      rabbitmq_start_timeout:
        description: Seconds to wait for RabbitMQ to start.
        type: int
        default: 120

      ## Data and logs
      rabbitmq_data_dir:
        description: >-
          Directory of the node's data; empty for the package's, such as `/var/lib/rabbitmq/mnesia`. The role refuses a change that would
          leave data behind.
        type: str
        default: ""
      rabbitmq_log_dir:
        description: Directory of the log files; empty for the package's, such as `/var/log/rabbitmq`.
        type: str
        default: ""
      rabbitmq_log_level:
        description: Lowest level that is logged.
        type: str
        default: info
        choices: [debug, info, warning, error]

      ## Plugins and further settings
      rabbitmq_plugins:
        description: Plugins to enable. One that is taken out of the list is disabled.
        type: list
        elements: str
        default:
          - rabbitmq_management
      rabbitmq_deprecated_features:
        description: Deprecated features to permit, from RabbitMQ 3.13 on. Celery before 5.7 needs `transient_nonexcl_queues` and `global_qos`.
        type: list
        elements: str
        default: []
      rabbitmq_settings:
        description: >-
          Further settings of rabbitmq.conf, such as `{heartbeat: 30}`.
        type: dict
        default: {}

      ## Node and cluster
      rabbitmq_node_name:
        description: Erlang node name. RabbitMQ stores its data under this name, so the default does not depend on the host's name.
        type: str
        default: rabbit@localhost
      rabbitmq_distribution_bind:
        description: IPv4 address, or on Linux a host name that is resolved at each start, on which the node and epmd listen for other nodes and `rabbitmqctl`.
        type: str
        default: 127.0.0.1
      rabbitmq_distribution_port:
        description: TCP port on which the node listens for other nodes and `rabbitmqctl`.
        type: int
        default: 25672
      rabbitmq_cluster_nodes:
        description: Names of all nodes of the cluster, the same list on each; empty for a single node.
        type: list
        elements: str
        default: []
      rabbitmq_cluster_tls:
        description: Whether the nodes use TLS with each other, with `rabbitmq_certificate`. Stop all nodes before you change this.
        type: bool
        default: false
      rabbitmq_cookie:
        description: Erlang cookie, the secret that all nodes of a cluster share; empty keeps the node's current one.
        type: str
        default: ""
        no_log: true
      rabbitmq_replace_cookie:
        description: Whether to overwrite a different cookie on a node with data, whose old cluster is gone. The data is kept only under the same node name.
        type: bool
        default: false
      rabbitmq_net_ticktime:
        description: Seconds, roughly, after which the cluster considers a silent node down.
        type: int
        default: 8
      rabbitmq_quorum_group_size:
        description: Number of nodes with a copy of each quorum queue. 0 means three, or five in a cluster of five or more.
        type: int
        default: 0  # `./inv render` copies from plugins/plugin_utils/schema/: stack_quorum_group_size

      ## Internal
      rabbitmq_client_bindings:
        description: Internal. Bindings that clients create themselves. The role neither reports nor deletes them or their source exchanges.
        type: list
        elements: dict
        default: []
      rabbitmq_guest_only_on_loopback:
        description: Internal. Whether the user `guest` may log in only over loopback, which excludes a port that Docker publishes.
        type: bool
        default: true
      rabbitmq_former_node:
        description: Internal. Name of the node that is being removed from the cluster for good.
        type: str
        default: ""
      rabbitmq_reach:
        description: Internal. Address at which the role connects to the broker; empty for `rabbitmq_bind`.
        type: str
        default: ""
      rabbitmq_ctl:
        description: Internal. Path of `rabbitmqctl`; empty for the package's.
        type: path
        default: ""
      rabbitmq_ledger_dir:
        description: Internal. Directory for the record of what the role has declared; empty for the host's usual one.
        type: path
        default: ""
      rabbitmq_wait:
        description: >-
          Internal. Whether the role waits for the broker and declares its objects. If false, the playbook does so later for a broker that has
          just started.
        type: bool
        default: true
      rabbitmq_series_pins:
        description: Internal. Text of apt's preferences that keep RabbitMQ and Erlang in their series; empty writes no such file.
        type: str
        default: ""
      rabbitmq_aside:
        description: Internal. Suffix that tasks/move_data_aside.yml appends to the name of the data directory.
        type: str
        default: ""
      rabbitmq_drain_timeout:
        description: Internal. Seconds that tasks/wait_until_drained.yml waits for empty queues; negative skips the check.
        type: int
        default: -1
      rabbitmq_restored_export:
        description: Internal. File on the machine that runs Ansible with exported definitions, from which tasks/restore.yml restores the undeclared objects.
        type: str
        default: ""
