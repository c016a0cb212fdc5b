# A stack overrides this with `enabled` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_enabled: true
# A stack overrides this with `at` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_at: "03:15"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.at
# A stack overrides this with `directory` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_directory: "{{ __backup_layout.prefix }}/var/backups/rabbitry"
# A stack overrides this with `days` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_days: 7  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.days
# A stack overrides this with `weeks` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_weeks: 4  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.weeks
# A stack overrides this with `months` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_months: 6  # `./inv render` copies from plugins/plugin_utils/schema/: stack_backup.months
# A stack overrides this with its line in plugins/plugin_utils/plan/wiring.yml.
backup_key: ""
# A stack overrides this with `command` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_command: ""
# A stack overrides this with `applications` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_applications: {}
# A stack overrides this with `owners` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_owners: []
# A stack overrides this with `only_data` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_only_data: false
# A stack overrides this with `app_hosts` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_app_hosts: []
# A stack overrides this with the setting `stack_env`.
backup_environment: local
# A stack overrides this with `inventory` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_inventory: ""
# A stack overrides this with `broker_host` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_broker_host: 127.0.0.1
# A stack overrides this with `broker_port` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_broker_port: 15672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_management_port
# A stack overrides this with the setting `stack_admin_user`.
backup_broker_user: "admin"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_admin_user
# A stack overrides this with `broker_password` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_broker_password: ""
# A stack overrides this with `redis_hosts` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_redis_hosts: [127.0.0.1]
# A stack overrides this with `redis_port` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_redis_port: 6379  # `./inv render` copies from plugins/plugin_utils/schema/: stack_redis_port
# A stack overrides this with `redis_password` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_redis_password: ""
# A stack overrides this with `redis_without` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_redis_without: []
# A stack overrides this with `tls` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_tls: false
# A stack overrides this with `wait_for` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_wait_for: []
# A stack overrides this with `python` of backup in plugins/plugin_utils/plan/host_roles.py.
backup_python: /usr/bin/python3
