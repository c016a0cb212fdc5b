---
# Every variable of this role, in the order of meta/argument_specs.yml.
# A stack overrides this with the setting `stack_redis_package`.
redis_package: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_package
# A stack overrides this with `bind` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_bind: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
# A stack overrides this with `port` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_port: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
# Whether that port speaks TLS. A further one that does can stand beside a plain one; 0 is none.
# A stack overrides this with `tls` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_tls: false
# A stack overrides this with `tls_port` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_tls_port: 0
# A stack overrides this with `certificate` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_certificate: {}
# Must be set: the role refuses an empty one.
# A stack overrides this with `password` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_password: ""
# A stack overrides this with `former_password` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_former_password: ""
# A stack overrides this with the setting `stack_default_logins`.
redis_default_login: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_default_logins
# A stack overrides this with `default_login_changes` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_default_login_changes: false
# Empty: where the platform's package has it.
redis_data_dir: ""
redis_persist: true
redis_max_memory: "0"
redis_databases: 16
# A stack overrides this with the setting `stack_open_files`.
redis_open_files: 65535
redis_settings: {}
# Empty, or one: no replication. Several: the first is the master of the first set-up.
# A stack overrides this with `nodes` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_nodes: []
# A stack overrides this with `address` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_address: ""
# A stack overrides this with `sentinel_port` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_sentinel_port: 26379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_sentinel_port
# A stack overrides this with `sentinel_tls_port` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_sentinel_tls_port: 0
redis_master_name: stack
redis_down_after: 3000
redis_start_timeout: 60
# A stack overrides this with `reach` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_reach: ""
# A stack overrides this with `restart` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_restart: []
# A stack overrides this with `ledger_dir` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_ledger_dir: ""
# A stack overrides this with `newer_packages` of redis in plugins/plugin_utils/plan/server_roles.py.
redis_newer_packages: []
redis_wait: true
