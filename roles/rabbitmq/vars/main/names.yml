---
# Names and paths for all platforms. The file of a platform adds packages, accounts and directories, and may replace these.
__rabbitmq_platforms: [Container, Darwin, Debian, RedHat]
__rabbitmq_homebrew: false
__rabbitmq_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

# The RabbitMQ team's packages (`names`) and repositories (`sources`); both are empty unless `rabbitmq_package_source` is `vendor`.
__rabbitmq_vendor: >-
  {{ rabbitmq_package_source | rabbitry.stack.rabbitmq_vendor(ansible_facts, url=rabbitmq_vendor_url,
    version=rabbitmq_vendor_version, erlang_version=rabbitmq_vendor_erlang_version,
    key=lookup('ansible.builtin.file', rabbitmq_vendor_key or 'rabbitmq-release-signing-key.asc')) }}

__rabbitmq_config_file: "{{ __rabbitmq_config_dir }}/rabbitmq.conf"
__rabbitmq_env_file: "{{ __rabbitmq_config_dir }}/rabbitmq-env.conf"
__rabbitmq_plugins_file: "{{ __rabbitmq_config_dir }}/enabled_plugins"
__rabbitmq_definitions_file: "{{ __rabbitmq_config_dir }}/definitions.json"
__rabbitmq_certificate_path: "{{ __rabbitmq_layout.configuration }}/certificates/rabbitmq"
__rabbitmq_data_dir: "{{ rabbitmq_data_dir or __rabbitmq_default_data_dir }}"
__rabbitmq_renamed_data_dir: "{{ __rabbitmq_data_dir }}.{{ rabbitmq_aside }}"
__rabbitmq_log_dir: "{{ rabbitmq_log_dir or __rabbitmq_default_log_dir }}"

__rabbitmq_host: "{{ (rabbitmq_reach or rabbitmq_bind) | rabbitry.stack.connect_address }}"
__rabbitmq_ports: "{{ rabbitmq_port | rabbitry.stack.server_ports(rabbitmq_tls_port, tls_only=rabbitmq_tls | bool) }}"
__rabbitmq_management_ports: "{{ rabbitmq_management_port | rabbitry.stack.server_ports(rabbitmq_management_tls_port, tls_only=rabbitmq_tls | bool) }}"
__rabbitmq_api_url: "{{ 'https' if rabbitmq_tls | bool else 'http' }}://{{ __rabbitmq_host | rabbitry.stack.with_port(rabbitmq_management_port) }}"
# In a stack: the projects that still run although this run has no settings for them.
__rabbitmq_left_alone: "{{ ansible_facts.rabbitry.left_alone | default([]) }}"
__rabbitmq_definitions:
  vhosts: "{{ rabbitmq_vhosts }}"
  users: "{{ rabbitmq_users }}"
  exchanges: "{{ rabbitmq_exchanges }}"
  queues: "{{ rabbitmq_queues }}"
  bindings: "{{ rabbitmq_bindings }}"
  client_bindings: "{{ rabbitmq_client_bindings }}"
  policies: "{{ rabbitmq_policies }}"
  operator_policies: "{{ rabbitmq_operator_policies }}"
  parameters: "{{ rabbitmq_parameters }}"

# Owners and modes. Files of others in the directory of the logs and in the home keep their owners.
# A mode is an upper bound, so 0775 takes from such files only what lets everybody write.
__rabbitmq_trees:
  - path: "{{ __rabbitmq_data_dir }}"
    <<: &account {user: "{{ __rabbitmq_user }}", group: "{{ __rabbitmq_group }}"}
  - path: "{{ __rabbitmq_log_dir }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - {name: ., directory_mode: "0755", <<: &log {<<: *account, also: ["{{ __rabbitmq_user }}:adm"], file_mode: "0640"}}
      - {name: "*@*", directory_mode: "0750", <<: *log}
      - {name: log, directory_mode: "0750", <<: *log}
      - {name: erl_crash.dump, directory_mode: "0750", <<: *log}
      # Debian's unit lets systemd, so root, write these.
      - {name: rabbitmq-server*.log*, <<: &root {user: root, group: root, also: ["{{ __rabbitmq_user }}:{{ __rabbitmq_group }}"], file_mode: "0644"}}
      - {name: startup_*, <<: *root}
      - {name: shutdown_*, <<: *root}
  # The role's files in there have entries of their own, and all others are the administrator's.
  - path: "{{ __rabbitmq_config_dir }}"
    directory_mode: "0755"
    guarded: false
    depth: 0
    rules:
      - {name: ., <<: *account, also: ["root:root", "root:{{ __rabbitmq_group }}"]}
  - path: "{{ __rabbitmq_home }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - {name: ., <<: *account, directory_mode: "0755", file_mode: "0640"}
      # Erlang wants it to be its owner's alone, and makes it read-only.
      - {name: .erlang.cookie, <<: *account, directory_mode: "0750", file_mode: "0600", file_least: "0400"}
      - {name: mnesia*, <<: &own {<<: *account, directory_mode: "0750", file_mode: "0640"}}
      - {name: config, <<: *own}
      - {name: schema, <<: *own}
      - {name: plugins-scratch, <<: *own}
      - {name: erl_crash.dump, <<: *own}

## Clusters

__rabbitmq_cookie_file: "{{ __rabbitmq_home | default('') }}/.erlang.cookie"
__rabbitmq_needrestart_file: /etc/needrestart/conf.d/rabbitry-rabbitmq.conf
__rabbitmq_binds_to_name: "{{ rabbitmq_distribution_bind | rabbitry.stack.is_host_name }}"
__rabbitmq_tls_between_nodes: "{{ rabbitmq_cluster_tls | bool and rabbitmq_cluster_nodes | length > 1 }}"
# A node of a running cluster hands over what it leads before it is stopped, by either of two tasks.
__rabbitmq_leaves_before_stop: "{{ rabbitmq_wait | bool and rabbitmq_admin_user | length > 0 and rabbitmq_cluster_nodes | length > 1 }}"
__rabbitmq_has_left_cluster: >-
  {{ __rabbitmq_left_for_restart | default({'skipped': true}) is not skipped
    or __rabbitmq_left_for_upgrade | default({'skipped': true}) is not skipped }}
# The module `member`'s arguments for the cluster and for this node's API.
__rabbitmq_member_arguments:
  nodes: "{{ rabbitmq_cluster_nodes }}"
  group_size: "{{ rabbitmq_cluster_nodes | length | rabbitry.stack.group_size(rabbitmq_quorum_group_size | int) }}"
  url: "{{ __rabbitmq_api_url }}"
  username: "{{ rabbitmq_admin_user }}"
  password: "{{ rabbitmq_users | selectattr('name', 'eq', rabbitmq_admin_user) | map(attribute='password') | first | default('') }}"
  rabbitmqctl: "{{ rabbitmq_ctl or __rabbitmq_ctl }}"
  timeout: "{{ rabbitmq_start_timeout }}"
