---
argument_specs:
  main:
    short_description: RabbitMQ, ready and with what was declared
    description:
      - Installs RabbitMQ, configures it, starts it and brings its definitions to what is declared.
    author: Rabbitry
    options:
      rabbitmq_package_source:
        type: str
        default: "distribution"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_source
        choices: [distribution, vendor]
        description: Whose packages are installed; a broker with data moves to the vendor's only when that release opens its data, and never back.
      rabbitmq_vendor_url:
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_url
        description: Root of the vendor's repositories or of a mirror of them, without a login; needed for the source vendor.
      rabbitmq_vendor_version:
        type: str
        default: "4.4.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_version
        description: The vendor's release of RabbitMQ, with the package's revision or without.
      rabbitmq_vendor_erlang_version:
        type: str
        default: "27.3.4"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_erlang_version
        description: The release of Erlang that it runs on; a pair that RabbitMQ does not support is refused.
      rabbitmq_vendor_key:
        type: path
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_key
        description: Armoured public key that signs the repositories, a file of the controller's; empty is the vendor's own.
      rabbitmq_bind:
        type: str
        default: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
        description: Address on which AMQP and the management API listen.
      rabbitmq_port:
        type: int
        default: 5672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_amqp_port
        description: Port of AMQP.
      rabbitmq_management_port:
        type: int
        default: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
        description: Port of the management API and its pages.
      rabbitmq_tls:
        type: bool
        default: false
        description: Whether `rabbitmq_port` and `rabbitmq_management_port` use TLS; that needs a `rabbitmq_certificate`.
      rabbitmq_tls_port:
        type: int
        default: 0
        description: A second AMQP port, with TLS, beside a plain `rabbitmq_port`; 0 is none.
      rabbitmq_management_tls_port:
        type: int
        default: 0
        description: The same for the management API.
      rabbitmq_certificate:
        type: dict
        default: {}
        no_log: true
        description: The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`; a new one is taken without a restart.
      rabbitmq_node_name:
        type: str
        default: rabbit@localhost
        description: Erlang node name, under which the broker finds its data again when the host is renamed.
      rabbitmq_distribution_bind:
        type: str
        default: 127.0.0.1
        description: IPv4 address for Erlang distribution, which rabbitmqctl uses, and for epmd; on Linux also a name, looked up at each start.
      rabbitmq_distribution_port:
        type: int
        default: 25672
        description: Port of Erlang distribution.
      rabbitmq_metrics_bind:
        type: str
        default: ""
        description: Address, or on Linux a name, on which the plugin for Prometheus listens; empty is `rabbitmq_bind`.
      rabbitmq_anonymous_login:
        type: bool
        default: true
        description: Whether RabbitMQ 4 offers the mechanism ANONYMOUS, which logs a client in as `guest` if that user exists.
      rabbitmq_guest_only_on_loopback:
        type: bool
        default: true
        description: Internal. Whether a user `guest` may log in over loopback only, which excludes the port that Docker publishes for a container.
      rabbitmq_cluster_nodes:
        type: list
        elements: str
        default: []
        description: Names of all nodes of the cluster that this one is in, the same on each of them; empty for a single node.
      rabbitmq_cluster_tls:
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_cluster_tls
        description: Whether the nodes of a cluster use TLS with each other, by `rabbitmq_certificate`. All of them must be stopped to change it.
      rabbitmq_cookie:
        type: str
        default: ""
        no_log: true
        description: Erlang's cookie, which all nodes of a cluster share; empty is whatever the node has.
      rabbitmq_replace_cookie:
        type: bool
        default: false
        description: Whether the cookie is written over another one beside data, whose old cluster is gone. The node keeps that data only under the same name.
      rabbitmq_net_ticktime:
        type: int
        default: 8
        description: Seconds after which nodes of a cluster take a silent one for gone, about.
      rabbitmq_quorum_group_size:
        type: int
        default: 0  # `./inv render` copies from plugins/plugin_utils/schema/: stack_quorum_group_size
        description: On how many nodes a quorum queue is; 0 is three, from five nodes on five.
      rabbitmq_former_node:
        type: str
        default: ""
        description: Internal. The node that leaves the cluster for good, for the entries forget and quit of this role.
      rabbitmq_data_dir:
        type: str
        default: ""
        description: >-
          Directory of the node's data, the platform's own when empty; data in another one is never left behind,
          the role refuses and says how to move it.
      rabbitmq_log_dir:
        type: str
        default: ""
        description: Directory of the broker's own log file, the platform's own when empty.
      rabbitmq_open_files:
        type: int
        default: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files
        description: Limit of open files, which bounds the connections.
      rabbitmq_consumer_timeout:
        type: int
        default: 1800
        description: Seconds that a consumer may keep a message unacknowledged, longer than the longest task.
      rabbitmq_tcp_keepalive:
        type: bool
        default: false
        description: Whether TCP tells the broker that the host of a client without heartbeats is gone.
      rabbitmq_memory_high_watermark:
        type: str
        default: "0.4"
        description: Memory above which publishers are blocked, as a share such as 0.4 or a size such as 2GB.
      rabbitmq_disk_free_limit:
        type: str
        default: 500MB
        description: Free disk space below which publishers are blocked, as a size, or as a share of memory such as 1.5.
      rabbitmq_log_level:
        type: str
        default: info
        choices: [debug, info, warning, error]
        description: Least serious level that is logged.
      rabbitmq_plugins:
        type: list
        elements: str
        default:
          - rabbitmq_management
        description: Every plugin that is on; others are turned off.
      rabbitmq_deprecated_features:
        type: list
        elements: str
        default: []
        description: Deprecated features to permit, from RabbitMQ 3.13 on. Celery before 5.7 needs `transient_nonexcl_queues` and `global_qos`.
      rabbitmq_settings:
        type: dict
        default: {}
        description: More lines for rabbitmq.conf, by name.
      rabbitmq_admin_user:
        type: str
        default: ""
        description: Declared user with the tag administrator; needed to prune, to replace a queue and to restart a cluster's nodes in turn.
      rabbitmq_vhosts:
        type: list
        elements: dict
        default: []
        description: Virtual hosts.
        options:
          name:
            type: str
            required: true
            description: Its name, any characters.
          default_queue_type:
            type: str
            choices: [classic, quorum, stream]
            description: Type of queues that are declared without one.
          may_keep_type:
            type: bool
            default: false
            description: Whether it keeps another default type where RabbitMQ is too old to change that.
          limits:
            type: dict
            default: {}
            description: Its limits, max-connections and max-queues.
      rabbitmq_users:
        type: list
        elements: dict
        default: []
        description: Users; the user guest is removed unless it is one of them.
        options:
          name:
            type: str
            required: true
            description: Login name.
          password:
            type: str
            required: true
            no_log: true
            description: Password, any characters.
          tags:
            type: list
            elements: str
            default: []
            description: Management tags, such as administrator or monitoring.
          permissions:
            type: list
            elements: dict
            default: []
            description: What the user may do, one entry a virtual host.
            options:
              vhost:
                type: str
                required: true
                description: Virtual host.
              configure:
                type: str
                required: true
                description: Regular expression of what may be declared and deleted.
              write:
                type: str
                required: true
                description: Regular expression of what may be published to.
              read:
                type: str
                required: true
                description: Regular expression of what may be consumed from.
          topic_permissions:
            type: list
            elements: dict
            default: []
            description: By which routing keys the user may publish to and bind a topic exchange.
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
                type: str
                required: true
                description: Regular expression of routing keys to publish by.
              read:
                type: str
                required: true
                description: Regular expression of routing keys to bind by.
          limits:
            type: dict
            default: {}
            description: The user's limits, max-connections and max-channels.
      rabbitmq_exchanges:
        type: list
        elements: dict
        default: []
        description: Exchanges, with the keys of RabbitMQ's definitions.
      rabbitmq_queues:
        type: list
        elements: dict
        default: []
        description: Queues, with the keys of RabbitMQ's definitions.
      rabbitmq_bindings:
        type: list
        elements: dict
        default: []
        description: Bindings, with the keys of RabbitMQ's definitions.
      rabbitmq_client_bindings:
        type: list
        elements: dict
        default: []
        description: Internal. Bindings that clients make themselves, with the same keys; they and their source exchanges are neither reported nor deleted.
      rabbitmq_policies:
        type: list
        elements: dict
        default: []
        description: Policies, with the keys of RabbitMQ's definitions.
      rabbitmq_operator_policies:
        type: list
        elements: dict
        default: []
        description: Policies that no policy of a user can exceed, with the same keys.
      rabbitmq_parameters:
        type: list
        elements: dict
        default: []
        description: Other parameters, such as shovels and federation upstreams, each with vhost, component, name and value.
      rabbitmq_remove_unlisted:
        description: Whether a permission, policy or parameter that you take out of these lists is deleted in the broker.
        type: bool
        default: true
      rabbitmq_prune:
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_prune
        description: >-
          Whether undeclared objects are deleted; a queue with messages or consumers and a virtual host
          with such a queue or with clients are kept, with a warning.
      rabbitmq_start_timeout:
        type: int
        default: 120
        description: Seconds until the broker must be ready.
      rabbitmq_reach:
        description: >-
          Internal. Where the role reaches the broker, if that is not the address that it listens on; a container's is published
          at another.
        type: str
        default: ""
      rabbitmq_ctl:
        description: Internal. The program rabbitmqctl, when it is not the platform's own.
        type: path
        default: ""
      rabbitmq_ledger_dir:
        description: Internal. Where the role keeps what it knows of the broker, when that is not the host's own ledger.
        type: path
        default: ""
      rabbitmq_wait:
        description: >-
          Internal. Whether to wait for the broker and declare its objects. If false, only a broker that was already running
          gets them at once; otherwise the caller runs the entry point accounts later.
        type: bool
        default: true
      rabbitmq_aside:
        type: str
        default: ""
        description: Internal. Ending of the name under which tasks/move_data_aside.yml keeps the node's data, beside where it was.
      rabbitmq_newer_packages:
        type: list
        elements: str
        default: []
        description: Installed packages that are to move to another release, as `name=version`; the node is stopped for it.
      rabbitmq_drain_timeout:
        type: int
        default: -1
        description: Internal. Seconds in which tasks/wait_until_drained.yml wants the queues to be empty; negative when messages are none of its business.
      rabbitmq_restored_export:
        type: str
        default: ""
        description: Internal. File on the controller with exported definitions; tasks/restore.yml restores the undeclared ones.
