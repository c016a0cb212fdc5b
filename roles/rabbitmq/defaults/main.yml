---
# Every variable of this role, in the order of meta/argument_specs.yml.
# A stack overrides this with the setting `stack_rabbitmq_source`.
rabbitmq_package_source: "distribution"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_source
# No default: RabbitMQ's page docs/install-debian (docs/install-rpm) names its mirrors, a company's serves as well.
# A stack overrides this with the setting `stack_rabbitmq_vendor_url`.
rabbitmq_vendor_url: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_url
# A matched pair.
# A stack overrides this with the setting `stack_rabbitmq_vendor_version`.
rabbitmq_vendor_version: "4.4.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_version
# A stack overrides this with the setting `stack_rabbitmq_vendor_erlang_version`.
rabbitmq_vendor_erlang_version: "27.3.4"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_erlang_version
# Empty: RabbitMQ's release signing key, which comes with the role.
# A stack overrides this with the setting `stack_rabbitmq_vendor_key`.
rabbitmq_vendor_key: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_rabbitmq_vendor_key
# A stack overrides this with `bind` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_bind: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
# A stack overrides this with `port` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_port: 5672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_amqp_port
# A stack overrides this with `management_port` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_management_port: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
# Whether these two ports speak TLS. Further ones that do can stand beside plain ones; 0 is none.
# A stack overrides this with `tls` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_tls: false
# A stack overrides this with `tls_port` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_tls_port: 0
# A stack overrides this with `management_tls_port` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_management_tls_port: 0
# A stack overrides this with `certificate` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_certificate: {}
# Not the host's name: a renamed host would look for its data under another name.
# A stack overrides this with `node_name` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_node_name: rabbit@localhost
# A stack overrides this with `rabbitmq_distribution_bind` of ports in plugins/plugin_utils/plan/ports.py.
rabbitmq_distribution_bind: 127.0.0.1
rabbitmq_distribution_port: 25672
# A stack overrides this with `rabbitmq_metrics_bind` of ports in plugins/plugin_utils/plan/ports.py.
rabbitmq_metrics_bind: ""
# A stack overrides this with `rabbitmq_anonymous_login` of ports in plugins/plugin_utils/plan/ports.py.
rabbitmq_anonymous_login: true
# A stack overrides this with `guest_only_on_loopback` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_guest_only_on_loopback: true
# Names of all nodes of a cluster; empty: one node.
# A stack overrides this with `cluster_nodes` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_cluster_nodes: []
# A stack overrides this with the setting `stack_cluster_tls`.
rabbitmq_cluster_tls: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_cluster_tls
# A stack overrides this with `cookie` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_cookie: ""
rabbitmq_replace_cookie: false
rabbitmq_net_ticktime: 8
# A stack overrides this with the setting `stack_quorum_group_size`.
rabbitmq_quorum_group_size: 0  # `./inv render` copies from plugins/plugin_utils/schema/: stack_quorum_group_size
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
rabbitmq_former_node: ""
# Empty: where the platform's package has them.
rabbitmq_data_dir: ""
rabbitmq_log_dir: ""
# A stack overrides this with the setting `stack_open_files`.
rabbitmq_open_files: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files
# Only for the role alone. A stack normally has a year, which plugins/plugin_utils/stack/fitting.py decides.
# A stack overrides this with `consumer_timeout` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_consumer_timeout: 1800
# A stack overrides this with `tcp_keepalive` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_tcp_keepalive: false
# A stack overrides this with `memory_high_watermark` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_memory_high_watermark: "0.4"
# A stack overrides this with the setting `stack_disk_free_limit`.
rabbitmq_disk_free_limit: 500MB
rabbitmq_log_level: info
# A stack overrides this with `plugins` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_plugins:
  - rabbitmq_management
# A stack overrides this with `deprecated_features` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_deprecated_features: []
rabbitmq_settings: {}
# A stack overrides this with the setting `stack_admin_user`.
rabbitmq_admin_user: ""
# A stack overrides this with `vhosts` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_vhosts: []
# A stack overrides this with `users` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_users: []
# A stack overrides this with `exchanges` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_exchanges: []
# A stack overrides this with `queues` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_queues: []
# A stack overrides this with `bindings` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_bindings: []
# A stack overrides this with `client_bindings` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_client_bindings: []
# A stack overrides this with `policies` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_policies: []
# A stack overrides this with `operator_policies` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_operator_policies: []
# A stack overrides this with `parameters` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_parameters: []
# A stack overrides this with the setting `stack_prune`.
rabbitmq_remove_unlisted: true
# A stack overrides this with the setting `stack_prune`.
rabbitmq_prune: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_prune
rabbitmq_start_timeout: 120
# A stack overrides this with `reach` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_reach: ""
# A stack overrides this with `ctl` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_ctl: ""
# A stack overrides this with `ledger_dir` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_ledger_dir: ""
rabbitmq_wait: true
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
rabbitmq_aside: ""
# A stack overrides this with `newer_packages` of rabbitmq in plugins/plugin_utils/plan/server_roles.py.
rabbitmq_newer_packages: []
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
rabbitmq_drain_timeout: -1
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
rabbitmq_restored_export: ""
