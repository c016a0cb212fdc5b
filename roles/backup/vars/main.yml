__backup_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__backup_owner: &owner
  user: "{{ __backup_layout.user or 'root' }}"
  group: "{{ __backup_layout.group or 'root' }}"

__backup_program: "{{ __backup_layout.libexec }}/rabbitry_backup.py"

__backup_state_directory:
  path: "{{ __backup_layout.state }}/backup"
  mode: "0700"
  <<: *owner
  data: true

__backup_settings_file: "{{ __backup_layout.configuration }}/backup.json"

__backup_key_file: "{{ __backup_layout.configuration }}/backup.key"

# age makes the private key of the user's key and this text, which is the same in each run.
__backup_salt: "rabbitry/{{ backup_environment }}"

__backup_recipient: "{{ backup_key | rabbitry.stack.backup_recipient(__backup_salt) }}"

__backup_broker_url: "{{ 'https' if backup_tls | bool else 'http' }}://{{ backup_broker_host }}:{{ backup_broker_port }}"

__backup_settings:
  at: "{{ backup_at }}"
  directory: "{{ backup_directory }}"
  keep: {days: "{{ backup_days | int }}", weeks: "{{ backup_weeks | int }}", months: "{{ backup_months | int }}"}
  key_file: "{{ __backup_key_file if backup_key else '' }}"
  salt: "{{ __backup_salt }}"
  command: "{{ backup_command }}"
  state: "{{ __backup_layout.state }}"
  host: "{{ inventory_hostname }}"
  applications: "{{ backup_applications }}"
  owners: "{{ backup_owners }}"
  only_data: "{{ backup_only_data | bool }}"
  app_hosts: "{{ backup_app_hosts }}"
  env: "{{ backup_environment }}"
  inventory: "{{ backup_inventory }}"
  broker:
    url: "{{ __backup_broker_url if backup_broker_host else '' }}"
    username: "{{ backup_broker_user }}"
    password: "{{ backup_broker_password }}"
  redis:
    hosts: "{{ backup_redis_hosts }}"
    port: "{{ backup_redis_port | int }}"
    password: "{{ backup_redis_password }}"
    tls: "{{ backup_tls | bool }}"
    without: "{{ backup_redis_without }}"
