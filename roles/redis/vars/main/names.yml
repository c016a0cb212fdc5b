---
# Names and paths for all platforms. The file of a platform adds packages, accounts and directories, and may replace these.
__redis_platforms: [Container, Darwin, Debian, RedHat]
__redis_homebrew: false
__redis_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__redis_access_file: "{{ __redis_config_dir }}/access.conf"
__redis_certificate_path: "{{ __redis_layout.configuration }}/certificates/redis"
__redis_data_dir: "{{ redis_data_dir or __redis_default_data_dir }}"
# Another Redis may have its files in the same directory, so the data is known by its names.
__redis_data_files: "{{ redis_settings | rabbitry.stack.redis_files(persist=redis_persist | bool) }}"
__redis_host: "{{ (redis_reach or redis_bind) | rabbitry.stack.connect_address }}"
__redis_ports: "{{ redis_port | rabbitry.stack.server_ports(redis_tls_port, tls_only=redis_tls | bool) }}"
# Settings with these names are secrets, and go into access.conf, of which no difference is shown.
__redis_secret_pattern: (auth|pass)$
# A change of these restarts Redis. A running server learns a password by ACL, but other secrets only from their file.
__redis_restart_files: >-
  {{ [__redis_config_file] + ([__redis_access_file] if redis_settings | select('search', __redis_secret_pattern) | list else []) }}
# A change of `redis_flush_each_write` alone needs no restart: tasks/settings.yml gives it to the running server.
__redis_tolerated: >-
  {{ {__redis_config_file: lookup('ansible.builtin.template', 'etc/redis/redis.conf.j2',
    template_vars={'__redis_flushes': not redis_flush_each_write | bool}) | ansible.builtin.hash('sha256')} }}

# Owners and modes in the data directory. The files of another Redis keep their owners.
# A mode is an upper bound, so 0775 takes from such files only what lets everybody write.
__redis_trees:
  - path: "{{ __redis_data_dir }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - {name: ., <<: &own {user: "{{ __redis_user }}", group: "{{ __redis_group }}", directory_mode: "0750", file_mode: "0640"}}
      - {name: "{{ __redis_data_files.snapshot }}", <<: *own}
      - {name: "{{ __redis_data_files.append_dir }}", <<: *own}
      - {name: "{{ __redis_data_files.append_file }}", <<: *own}
      - {name: node.conf, <<: *own}
      - {name: sentinel, <<: *own}

## Several servers

__redis_replicated: "{{ redis_nodes | length > 1 }}"
__redis_acl_file: "{{ __redis_config_dir }}/users.acl"
__redis_sentinel_config_file: "{{ __redis_config_dir }}/sentinel.conf"
__redis_sentinel_access_file: "{{ __redis_config_dir }}/sentinel-access.conf"
__redis_sentinel_dir: "{{ __redis_data_dir }}/sentinel"
__redis_sentinel_ports: "{{ redis_sentinel_port | rabbitry.stack.server_ports(redis_sentinel_tls_port, tls_only=redis_tls | bool) }}"
# Redis and Sentinel write who is master into these files. The declared settings are included after them, and so win.
__redis_state_file: "{{ __redis_data_dir }}/node.conf"
__redis_sentinel_state_file: "{{ __redis_sentinel_dir }}/state.conf"
__redis_needrestart_file: /etc/needrestart/conf.d/rabbitry-redis.conf
# This host's part in the group, for the module `redis_member`.
__redis_member_arguments:
  name: "{{ redis_master_name }}"
  nodes: "{{ redis_nodes }}"
  address: "{{ redis_address }}"
  host: "{{ __redis_host }}"
  port: "{{ redis_port }}"
  sentinel_port: "{{ redis_sentinel_port }}"
  tls: "{{ redis_tls }}"
  password: "{{ redis_password }}"
  former_password: "{{ redis_former_password }}"
  quorum: "{{ redis_nodes | length // 2 + 1 }}"
  timeout: "{{ redis_start_timeout }}"

# A project that the run leaves alone keeps its login.
__redis_wanted_users: "{{ redis_users ~ ansible_facts.rabbitry.kept_redis_users | default('') }}"
# Redis 6.2 knows neither these two commands nor selectors. It counts all of CLIENT as `@admin`, and a worker names its connections.
__redis_users: >-
  {{ __redis_wanted_users | replace('-function -client|tracking', '+client|setname +client|getname +client|id +client|info') | regex_replace('[()]', '')
    if __redis_is_before_7 | default(false) else __redis_wanted_users }}
