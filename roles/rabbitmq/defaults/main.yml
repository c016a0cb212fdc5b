# The variables of the role rabbitmq, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Virtual hosts, users and queues

# Virtual hosts to create. README.md explains the keys of an entry: name, default_queue_type, description, tags, may_keep_type,
# limits.
rabbitmq_vhosts: []

# Users to create. The user `guest` is removed unless you list it. README.md explains the keys of an entry: name, password,
# password_hash, hashing_algorithm, tags, permissions, topic_permissions, limits.
rabbitmq_users: []

# Name of an administrator in `rabbitmq_users`. Needed to prune, to replace a queue and to restart a cluster node by node.
rabbitmq_admin_user: ""

# Exchanges to declare, with the keys of RabbitMQ's definitions file.
rabbitmq_exchanges: []

# Queues to declare, with the keys of RabbitMQ's definitions file.
rabbitmq_queues: []

# Bindings to declare, with the keys of RabbitMQ's definitions file.
rabbitmq_bindings: []

# Policies to set, with the keys of RabbitMQ's definitions file.
rabbitmq_policies: []

# Operator policies, which cap what users' policies may set. They have the keys of a policy.
rabbitmq_operator_policies: []

# Runtime parameters, such as shovels and federation upstreams, each with `vhost`, `component`, `name` and `value`.
rabbitmq_parameters: []

# Whether a user, permission, policy or parameter is deleted when you take it out of these lists. A stack always deletes the first
# two.
rabbitmq_remove_unlisted: true

# Whether all unlisted objects are deleted. A queue with messages or consumers stays, as does a virtual host with such a queue or
# with clients.
rabbitmq_prune: false

## Packages

# Whether the packages come from the distribution or from the RabbitMQ team. A broker with data can move only to `vendor`, and only
# if that version opens its data. One of `distribution`, `vendor`.
rabbitmq_package_source: distribution

# Base URL of the RabbitMQ team's repositories or of a mirror, without a login. Needed for `vendor`; RabbitMQ's installation guide
# lists mirrors.
rabbitmq_vendor_url: ""

# Version of RabbitMQ to install from `vendor`, with or without the package's revision.
rabbitmq_vendor_version: 4.4.2

# Version of Erlang to install from `vendor`. One that this RabbitMQ does not support is refused.
rabbitmq_vendor_erlang_version: 27.3.4

# File on the machine that runs Ansible with the repositories' armoured public key; empty for RabbitMQ's signing key, which the role
# includes.
rabbitmq_vendor_key: ""

# Installed packages to upgrade, each as `name=version`. The node is stopped for the upgrade.
rabbitmq_newer_packages: []

## Network

# IP addresses on which AMQP listens, with a space between them. The management API listens on the first one, which on Linux may be
# a host name.
rabbitmq_bind: 127.0.0.1

# TCP port for AMQP clients.
rabbitmq_port: 5672

# TCP port of the management API and web interface.
rabbitmq_management_port: 15672

# IP address, or on Linux a host name, on which the Prometheus plugin listens; empty for `rabbitmq_bind`.
rabbitmq_metrics_bind: ""

# Whether RabbitMQ 4 offers the mechanism ANONYMOUS, which logs a client in as `guest` if that user exists.
rabbitmq_anonymous_login: false

# Whether the broker uses TCP keepalive to notice dead clients that send no heartbeats.
rabbitmq_tcp_keepalive: false

## TLS

# Whether `rabbitmq_port` and `rabbitmq_management_port` use TLS. Needs `rabbitmq_certificate`.
rabbitmq_tls: false

# A second AMQP port with TLS, beside a plain `rabbitmq_port`; 0 for none.
rabbitmq_tls_port: 0

# A second management port with TLS, beside a plain `rabbitmq_management_port`; 0 for none.
rabbitmq_management_tls_port: 0

# The server's TLS certificate, as the PEM texts `certificate`, `key` and `ca`. Renewing it needs no restart.
rabbitmq_certificate: {}

## Limits

# Seconds that a consumer may leave a message unacknowledged. Set more than your longest task takes; a stack normally sets a year.
rabbitmq_consumer_timeout: 1800

# Memory use above which publishers are blocked, as a fraction of the host's memory or as a size such as `2GB`.
rabbitmq_memory_high_watermark: '0.4'

# Free disk space below which publishers are blocked, as a size or as a multiple of the host's memory such as `1.5`. A stack has a
# lower default.
rabbitmq_disk_free_limit: 500MB

# Most files that RabbitMQ may have open. Each connection needs one.
rabbitmq_open_files: 65536

# Seconds to wait for RabbitMQ to start.
rabbitmq_start_timeout: 120

## Data and logs

# Directory of the node's data; empty for the package's, such as `/var/lib/rabbitmq/mnesia`. The role refuses a change that would
# leave data behind.
rabbitmq_data_dir: ""

# Directory of the log files; empty for the package's, such as `/var/log/rabbitmq`.
rabbitmq_log_dir: ""

# Lowest level that is logged. One of `debug`, `info`, `warning`, `error`.
rabbitmq_log_level: info

## Plugins and further settings

# Plugins to enable. One that is taken out of the list is disabled.
rabbitmq_plugins: [rabbitmq_management]

# Deprecated features to permit, from RabbitMQ 3.13 on. Celery before 5.7 needs `transient_nonexcl_queues` and `global_qos`.
rabbitmq_deprecated_features: []

# Further settings of rabbitmq.conf, such as `{heartbeat: 30}`.
rabbitmq_settings: {}

## Node and cluster

# Erlang node name. RabbitMQ stores its data under this name, so the default does not depend on the host's name.
rabbitmq_node_name: rabbit@localhost

# IPv4 address, or on Linux a host name that is resolved at each start, on which the node and epmd listen for other nodes and
# `rabbitmqctl`.
rabbitmq_distribution_bind: 127.0.0.1

# TCP port on which the node listens for other nodes and `rabbitmqctl`.
rabbitmq_distribution_port: 25672

# Names of all nodes of the cluster, the same list on each; empty for a single node.
rabbitmq_cluster_nodes: []

# Whether the nodes use TLS with each other, with `rabbitmq_certificate`. Stop all nodes before you change this.
rabbitmq_cluster_tls: false

# Erlang cookie, the secret that all nodes of a cluster share; empty keeps the node's current one.
rabbitmq_cookie: ""

# Whether to overwrite a different cookie on a node with data, whose old cluster is gone. The data is kept only under the same node
# name.
rabbitmq_replace_cookie: false

# Seconds, roughly, after which the cluster considers a silent node down.
rabbitmq_net_ticktime: 8

# Number of nodes with a copy of each quorum queue. 0 means three, or five in a cluster of five or more.
rabbitmq_quorum_group_size: 0

## Internal: only Rabbitry's own playbooks set these

# Bindings that clients create themselves. The role neither reports nor deletes them or their source exchanges.
rabbitmq_client_bindings: []

# Whether the user `guest` may log in only over loopback, which excludes a port that Docker publishes.
rabbitmq_guest_only_on_loopback: true

# Name of the node that is being removed from the cluster for good.
rabbitmq_former_node: ""

# Address at which the role connects to the broker; empty for `rabbitmq_bind`.
rabbitmq_reach: ""

# Path of `rabbitmqctl`; empty for the package's.
rabbitmq_ctl: ""

# Directory for the record of what the role has declared; empty for the host's usual one.
rabbitmq_ledger_dir: ""

# Whether the role waits for the broker and declares its objects. If false, the playbook does so later for a broker that has just
# started.
rabbitmq_wait: true

# Text of apt's preferences that keep RabbitMQ and Erlang in their series; empty writes no such file.
rabbitmq_series_pins: ""

# Suffix that tasks/move_data_aside.yml appends to the name of the data directory.
rabbitmq_aside: ""

# Seconds that tasks/wait_until_drained.yml waits for empty queues; negative skips the check.
rabbitmq_drain_timeout: -1

# File on the machine that runs Ansible with exported definitions, from which tasks/restore.yml restores the undeclared objects.
rabbitmq_restored_export: ""
