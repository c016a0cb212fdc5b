---
# Every variable of this role, in the order of meta/argument_specs.yml.
rabbitmq_package_source: distribution
# No default: RabbitMQ's page docs/install-debian (docs/install-rpm) names its mirrors, a company's serves as well.
rabbitmq_vendor_url: ""
# A matched pair.
rabbitmq_vendor_version: 4.4.1
rabbitmq_vendor_erlang_version: 27.3.4
# Empty: RabbitMQ's release signing key, which comes with the role.
rabbitmq_vendor_key: ""
rabbitmq_bind: 127.0.0.1
rabbitmq_port: 5672
rabbitmq_management_port: 15672
# Whether these two ports speak TLS. Further ones that do can stand beside plain ones; 0 is none.
rabbitmq_tls: false
rabbitmq_tls_port: 0
rabbitmq_management_tls_port: 0
rabbitmq_certificate: {}
# Not the host's name: a renamed host would look for its data under another name.
rabbitmq_node_name: rabbit@localhost
rabbitmq_distribution_bind: 127.0.0.1
rabbitmq_distribution_port: 25672
rabbitmq_metrics_bind: ""
rabbitmq_anonymous_login: true
rabbitmq_guest_only_on_loopback: true
# Names of all nodes of a cluster; empty: one node.
rabbitmq_cluster_nodes: []
rabbitmq_cluster_tls: false
rabbitmq_cookie: ""
rabbitmq_replace_cookie: false
rabbitmq_net_ticktime: 8
rabbitmq_quorum_group_size: 0
rabbitmq_former_node: ""
# Empty: where the platform's package has them.
rabbitmq_data_dir: ""
rabbitmq_log_dir: ""
rabbitmq_open_files: 65536
rabbitmq_consumer_timeout: 1800
rabbitmq_tcp_keepalive: false
rabbitmq_memory_high_watermark: "0.4"
rabbitmq_disk_free_limit: 500MB
rabbitmq_log_level: info
rabbitmq_plugins:
  - rabbitmq_management
rabbitmq_deprecated_features: []
rabbitmq_settings: {}
rabbitmq_admin_user: ""
rabbitmq_vhosts: []
rabbitmq_users: []
rabbitmq_exchanges: []
rabbitmq_queues: []
rabbitmq_bindings: []
rabbitmq_client_bindings: []
rabbitmq_policies: []
rabbitmq_operator_policies: []
rabbitmq_parameters: []
rabbitmq_remove_unlisted: true
rabbitmq_prune: false
rabbitmq_start_timeout: 120
rabbitmq_reach: ""
rabbitmq_ctl: ""
rabbitmq_ledger_dir: ""
rabbitmq_wait: true
rabbitmq_aside: ""
rabbitmq_newer_packages: []
rabbitmq_drain_timeout: -1
rabbitmq_restored_export: ""
