---
__redis_platforms: [Container, Darwin, Debian, RedHat]
__redis_platform_files:
  - "{{ ansible_facts.os_family }}-{{ ansible_facts.distribution_major_version | default('') }}.yml"
  - "{{ ansible_facts.os_family }}.yml"
__redis_config: "{{ __redis_config_dir }}/redis.conf"
__redis_access: "{{ __redis_config_dir }}/access.conf"
__redis_replicated: "{{ redis_nodes | length > 1 }}"
# Redis and Sentinel write who is master into files of their own, which the declared settings are included after:
# what they rewrite there counts for that alone, and no run touches it again.
__redis_node: "{{ __redis_data }}/node.conf"
__redis_sentinel_data: "{{ __redis_data }}/sentinel"
__redis_sentinel_state: "{{ __redis_sentinel_data }}/state.conf"
__redis_sentinel_config: "{{ __redis_config_dir }}/sentinel.conf"
__redis_sentinel_access: "{{ __redis_config_dir }}/sentinel-access.conf"
__redis_users: "{{ __redis_config_dir }}/users.acl"
# Sentinel writes a password into its file as it is, and cannot read such a one again.
__redis_unwritable: "[\\s'\"]"
# This host's part in the group, for the module `redis_member`.
__redis_member:
  name: "{{ redis_master_name }}"
  nodes: "{{ redis_nodes }}"
  address: "{{ redis_address }}"
  host: "{{ __redis_host }}"
  port: "{{ redis_port }}"
  sentinel_port: "{{ redis_sentinel_port }}"
  tls: "{{ redis_tls }}"
  password: "{{ redis_password }}"
  former_password: "{{ redis_former_password }}"
  quorum: "{{ __redis_quorum }}"
  timeout: "{{ redis_start_timeout }}"
__redis_quorum: "{{ redis_nodes | length // 2 + 1 }}"
__redis_directories:
  # Root's, so that CONFIG REWRITE is refused by name instead of undoing what is declared here.
  - path: "{{ __redis_config_dir }}"
    mode: "0750"
    user: root
    group: "{{ __redis_group }}"
  - path: "{{ __redis_data }}"
    mode: "0750"
    user: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
__redis_sentinel_directories:
  - path: "{{ __redis_sentinel_data }}"
    mode: "0750"
    user: "{{ __redis_user }}"
    group: "{{ __redis_group }}"
__redis_secret_file:
  mode: "0640"
  user: root
  group: "{{ __redis_group }}"
__redis_tls_port: "{{ (redis_port if redis_tls | bool else redis_tls_port) | int }}"
__redis_sentinel_tls_port: "{{ (redis_sentinel_port if redis_tls | bool else redis_sentinel_tls_port) | int }}"
__redis_certificate_path: "{{ (ansible_facts | default({}) | rabbitry.stack.layout).configuration }}/certificates/redis"
__redis_certificate_files: >-
  {{ redis_certificate | rabbitry.stack.certificate_files(__redis_certificate_path, __redis_user, __redis_group) }}
__redis_secret_files: "{{ [__redis_access_file] + __redis_certificate_files + (__redis_replica_files if __redis_replicated else []) }}"
__redis_access_file: "{{ {'path': __redis_access, 'content': lookup('ansible.builtin.template', 'etc/redis/access.conf.j2')}
  | combine(__redis_secret_file) }}"
__redis_replica_files:
  - "{{ {'path': __redis_users, 'content': lookup('ansible.builtin.template', 'etc/redis/users.acl.j2')}
    | combine(__redis_secret_file) }}"
  - "{{ {'path': __redis_sentinel_access, 'content': lookup('ansible.builtin.template', 'etc/redis/sentinel-access.conf.j2')}
    | combine(__redis_secret_file) }}"
__redis_config_files: "{{ [__redis_config_file] + ([__redis_sentinel_config_file] if __redis_replicated else []) }}"
# Without secrets, so that a difference can be shown.
__redis_config_file: "{{ {'path': __redis_config, 'content': __redis_text} | combine(__redis_secret_file) }}"
__redis_sentinel_config_file: "{{ {'path': __redis_sentinel_config,
  'content': lookup('ansible.builtin.template', 'etc/redis/sentinel.conf.j2')} | combine(__redis_secret_file) }}"
# After automatic updates needrestart restarts services on each host by itself, and a master without a handover.
__redis_needrestart:
  path: /etc/needrestart/conf.d/rabbitry-redis.conf
  content: |
    # Written by Rabbitry. A master and its replicas must restart in turn: `rabbitry reboot` does that.
    $nrconf{override_rc}{qr(^(redis-server|valkey-server|redis-sentinel)\.service$)} = 0;
  mode: "0644"
  user: root
  group: root
__redis_defers_restarts: "{{ ansible_facts.os_family == 'Debian' and __redis_replicated }}"
# The package's policy has labelled its own port and directory.
__redis_selinux:
  ports: "{{ __redis_ports | rejectattr('port', 'in', __redis_labelled_ports) }}"
  directories: "{{ __redis_directory_types | rejectattr('path', 'equalto', __redis_data_dir) }}"
__redis_unit_sandbox:
  service: redis-server
  options: "{{ __redis_sandbox }}"
  relaxed: "{{ __redis_sandbox_relaxed }}"
__redis_links: []
__redis_own_file: {user: "{{ __redis_user }}", group: "{{ __redis_group }}", directory_mode: "0750", file_mode: "0640"}
# Another Redis may have its files in the same directory, so the data is known by its names.
__redis_data_files:
  - "{{ redis_settings.dbfilename | default('dump.rdb') }}"
  - "{{ redis_settings.appenddirname | default('appendonlydir') }}"
  - "{{ redis_settings.appendfilename | default('appendonly.aof') }}"
# What is left of an earlier setting may be deleted, and no data is lost by that.
__redis_unused_files: "{{ ([] if redis_settings.save | default(redis_persist | bool) not in [false, '', '\"\"'] else __redis_data_files[:1])
  + ([] if redis_settings.appendonly | default(redis_persist | bool) | bool else __redis_data_files[1:]) }}"
__redis_trees:
  # The files of another Redis keep their owners.
  # A mode is an upper bound, so 0775 takes from such files only what lets everybody write.
  - path: "{{ __redis_data }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - "{{ {'name': '.'} | combine(__redis_own_file) }}"
      - "{{ {'name': __redis_data_files[0]} | combine(__redis_own_file) }}"
      - "{{ {'name': __redis_data_files[1]} | combine(__redis_own_file) }}"
      - "{{ {'name': __redis_data_files[2]} | combine(__redis_own_file) }}"
      - "{{ {'name': 'node.conf'} | combine(__redis_own_file) }}"
      - "{{ {'name': 'sentinel'} | combine(__redis_own_file) }}"
__redis_data: "{{ redis_data_dir or __redis_data_dir }}"
# What the unit of the package lets Redis write is its own directory only, and nothing below a home.
__redis_writable:
  - ReadWritePaths="{{ __redis_data | replace('%', '%%') }}"
__redis_writable_home:
  - ProtectHome=tmpfs
  - BindPaths="{{ __redis_data | replace('%', '%%') }}"
__redis_writing: "{{ [] if __redis_data == __redis_data_dir else
  __redis_writable_home if __redis_data is match('/(home|root|run/user)/') else __redis_writable }}"
# Settings that are secrets, by name: they go where no difference is shown.
__redis_secret_names: (auth|pass)$
__redis_secret_settings: "{{ redis_settings | dict2items | selectattr('key', 'search', __redis_secret_names) | items2dict }}"
__redis_plain_settings: "{{ redis_settings | dict2items | rejectattr('key', 'search', __redis_secret_names) | items2dict }}"
# A running server learns a password by ACL, the other secrets only from their file.
__redis_watched: "{{ [__redis_config] + ([__redis_access] if __redis_secret_settings else []) }}"
__redis_text: "{{ lookup('ansible.builtin.template', 'etc/redis/redis.conf.j2') }}"
# An address that every interface stands for cannot be connected to.
__redis_first_bind: "{{ redis_reach or redis_bind | split | first }}"
__redis_host: "{{ {'0.0.0.0': '127.0.0.1', '*': '127.0.0.1', '::': '::1'}[__redis_first_bind] | default(__redis_first_bind) }}"
__redis_command: "{{ [__redis_server, __redis_node, '--include', __redis_config] if __redis_replicated
  else [__redis_server, __redis_config] }}"
# The packaged unit starts Redis with the declared file alone.
__redis_unit_command: "{{ ['ExecStart=', 'ExecStart=' ~ __redis_command | join(' ') ~ ' --supervised systemd --daemonize no']
  if __redis_replicated else [] }}"
__redis_services: "{{ [__redis_service] + ([__redis_sentinel] if __redis_replicated else []) }}"
# Unlike Redis, Sentinel takes a renewed certificate only at its start.
__redis_sentinel_certificate: "{{ [__redis_certificate_path ~ '.crt'] if __redis_sentinel_tls_port | int else [] }}"
__redis_sentinel:
  name: redis-sentinel
  description: Redis Sentinel, which watches the result backend
  command: ["{{ __redis_server }}", "{{ __redis_sentinel_state }}", --include, "{{ __redis_sentinel_config }}", --sentinel]
  user: "{{ __redis_user }}"
  group: "{{ __redis_group }}"
  working_dir: "{{ __redis_sentinel_data }}"
  umask: "0027"
  ready:
    tcp: "{{ '[' ~ __redis_host ~ ']' if ':' in __redis_host else __redis_host }}:{{ redis_sentinel_port }}"
    timeout: "{{ redis_start_timeout }}"
  watch: "{{ [__redis_sentinel_config, __redis_sentinel_access] + __redis_sentinel_certificate }}"
__redis_service:
  name: redis-server
  description: Redis, the result backend
  unit: "{{ __redis_unit }}"
  command: "{{ __redis_command + ['--daemonize', 'no'] }}"
  user: "{{ __redis_user }}"
  working_dir: "{{ __redis_data }}"
  open_files: "{{ redis_open_files }}"
  umask: "0027"
  # A master that crashed must answer again before `redis_down_after` is over. One that returns during the
  # failover stays a second master for about eight seconds, and what clients write to it is lost.
  restart_delay: "{{ 0.5 if __redis_replicated else none }}"
  # Long enough to write the data to disk.
  stop_timeout: 300
  ready:
    tcp: "{{ '[' ~ __redis_host ~ ']' if ':' in __redis_host else __redis_host }}:{{ redis_port }}"
    timeout: "{{ redis_start_timeout }}"
  watch: "{{ __redis_watched }}"
  unit_options:
    Service: "{{ __redis_writing + __redis_unit_command }}"
