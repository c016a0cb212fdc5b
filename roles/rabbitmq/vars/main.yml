---
__rabbitmq_platforms: [Container, Darwin, Debian, RedHat]
__rabbitmq_platform_files:
  - "{{ ansible_facts.os_family }}-{{ ansible_facts.distribution_major_version | default('') }}.yml"
  - "{{ ansible_facts.os_family }}.yml"
__rabbitmq_key_file: "{{ rabbitmq_vendor_key or 'rabbitmq-release-signing-key.asc' }}"
__rabbitmq_vendor: >-
  {{ rabbitmq_package_source | rabbitry.stack.rabbitmq_vendor(ansible_facts, url=rabbitmq_vendor_url,
    version=rabbitmq_vendor_version, erlang_version=rabbitmq_vendor_erlang_version,
    key=lookup('ansible.builtin.file', __rabbitmq_key_file)) }}
__rabbitmq_wanted: "{{ __rabbitmq_packages + __rabbitmq_vendor.names + rabbitmq_newer_packages }}"
# As Erlang writes an address: {127,0,0,1}.
__rabbitmq_erlang_address: "{{ '{' ~ (__rabbitmq_looked_up if __rabbitmq_by_name else rabbitmq_distribution_bind | replace('.', ',')) ~ '}' }}"
__rabbitmq_looked_up: $(echo ${ERL_EPMD_ADDRESS:-127.0.0.1} | tr . ,)
# Given as an address, this one makes epmd fail: it takes loopback beside it.
__rabbitmq_everywhere: "{{ rabbitmq_distribution_bind == '0.0.0.0' }}"
# Erlang and the plugin for Prometheus take no names. Each start looks a name up, since the host may have got another address.
__rabbitmq_number: "[0-9.]+$|.*:"
__rabbitmq_by_name: "{{ rabbitmq_distribution_bind is not match(__rabbitmq_number) }}"
__rabbitmq_metrics_by_name: "{{ 'rabbitmq_prometheus' in rabbitmq_plugins and (rabbitmq_metrics_bind or '0') is not match(__rabbitmq_number) }}"
__rabbitmq_metrics_ip: "{{ '$(RABBITRY_METRICS_ADDRESS)' if __rabbitmq_metrics_by_name else rabbitmq_metrics_bind or rabbitmq_bind }}"
__rabbitmq_epmd_by_name:
  - /bin/sh
  - -c
  - found=$(getent ahostsv4 "$1") && exec "$0" -address "${found%% *}"
  - "{{ __rabbitmq_epmd }}"
  - "{{ rabbitmq_distribution_bind }}"
__rabbitmq_epmd_by_number: "{{ [__rabbitmq_epmd] + ([] if __rabbitmq_everywhere else ['-address', rabbitmq_distribution_bind]) }}"
__rabbitmq_epmd_address: 127.0.0.1:4369
__rabbitmq_live_plugins: "{{ rabbitmq_plugins }}"
__rabbitmq_address: "{{ rabbitmq_reach or rabbitmq_bind }}"
# An address that every interface stands for cannot be connected to.
__rabbitmq_host: "{{ {'0.0.0.0': '127.0.0.1', '::': '::1'}[__rabbitmq_address] | default(__rabbitmq_address) }}"
__rabbitmq_url_host: "{{ '[' ~ __rabbitmq_host ~ ']' if ':' in __rabbitmq_host else __rabbitmq_host }}"
__rabbitmq_api: "{{ 'https' if rabbitmq_tls | bool else 'http' }}://{{ __rabbitmq_url_host }}:{{ rabbitmq_management_port }}"
# Where TLS is spoken; 0 is nowhere.
__rabbitmq_tls_port: "{{ (rabbitmq_port if rabbitmq_tls | bool else rabbitmq_tls_port) | int }}"
__rabbitmq_management_tls_port: "{{ (rabbitmq_management_port if rabbitmq_tls | bool else rabbitmq_management_tls_port) | int }}"
__rabbitmq_certificate_path: "{{ (ansible_facts | default({}) | rabbitry.stack.layout).configuration }}/certificates/rabbitmq"
# RabbitMQ reads them again by itself.
__rabbitmq_certificate_files: >-
  {{ rabbitmq_certificate | rabbitry.stack.certificate_files(__rabbitmq_certificate_path, __rabbitmq_user, __rabbitmq_group) }}
__rabbitmq_files:
  - path: "{{ __rabbitmq_config_dir }}/rabbitmq.conf"
    content: "{{ lookup('ansible.builtin.template', 'etc/rabbitmq/rabbitmq.conf.j2') }}"
    mode: "0644"
    user: root
    group: root
  - path: "{{ __rabbitmq_config_dir }}/rabbitmq-env.conf"
    content: "{{ lookup('ansible.builtin.template', 'etc/rabbitmq/rabbitmq-env.conf.j2') }}"
    mode: "0644"
    user: root
    group: root
  - "{{ __rabbitmq_enabled_plugins }}"
# Commands such as rabbitmqctl need the same options as the nodes.
__rabbitmq_between_nodes: "{{ rabbitmq_cluster_tls | bool and rabbitmq_cluster_nodes | length > 1 }}"
__rabbitmq_node_tls_config: "{{ __rabbitmq_config_dir }}/inter_node_tls.config"
__rabbitmq_node_tls: "{{ ' -proto_dist inet_tls -ssl_dist_optfile ' ~ __rabbitmq_node_tls_config if __rabbitmq_between_nodes else '' }}"
__rabbitmq_node_tls_files:
  - path: "{{ __rabbitmq_node_tls_config }}"
    content: "{{ lookup('ansible.builtin.template', 'etc/rabbitmq/inter_node_tls.config.j2') }}"
    mode: "0644"
    user: root
    group: root
# After automatic updates needrestart restarts services on each host by itself, whatever the other nodes are doing.
__rabbitmq_needrestart:
  path: /etc/needrestart/conf.d/rabbitry-rabbitmq.conf
  content: |
    # Written by Rabbitry. The nodes of a cluster must restart in turn: `rabbitry reboot` does that.
    $nrconf{override_rc}{qr(^(rabbitmq-server|rabbitry-epmd)\.service$)} = 0;
  mode: "0644"
  user: root
  group: root
__rabbitmq_defers_restarts: "{{ ansible_facts.os_family == 'Debian' and rabbitmq_cluster_nodes | length > 1 }}"
__rabbitmq_data: "{{ rabbitmq_data_dir or __rabbitmq_data_dir }}"
__rabbitmq_aside: "{{ __rabbitmq_data }}.{{ rabbitmq_aside }}"
__rabbitmq_log: "{{ rabbitmq_log_dir or __rabbitmq_log_dir }}"
__rabbitmq_log_files: true
__rabbitmq_directories:
  - path: "{{ __rabbitmq_data }}"
    mode: "0750"
    user: "{{ __rabbitmq_user }}"
    group: "{{ __rabbitmq_group }}"
  - path: "{{ __rabbitmq_log }}"
    mode: "0755"
    user: "{{ __rabbitmq_user }}"
    group: "{{ __rabbitmq_group }}"
# Those of the platform are the package's.
__rabbitmq_brought: "{{ __rabbitmq_directories | rejectattr('path', 'in', [__rabbitmq_data_dir, __rabbitmq_log_dir]) }}"
# Debian's unit lets systemd, so root, write some of the logs.
__rabbitmq_by_root: {user: root, group: root, also: ["{{ __rabbitmq_user }}:{{ __rabbitmq_group }}"], file_mode: "0644"}
__rabbitmq_own_file: {user: "{{ __rabbitmq_user }}", group: "{{ __rabbitmq_group }}", directory_mode: "0750", file_mode: "0640"}
__rabbitmq_own_log: "{{ __rabbitmq_own_file | combine({'also': [__rabbitmq_user ~ ':adm']}) }}"
# Files of others in the directory of the logs and in the home keep their owners.
# A mode is an upper bound, so 0775 takes from such files only what lets everybody write.
__rabbitmq_trees:
  - path: "{{ __rabbitmq_data }}"
    user: "{{ __rabbitmq_user }}"
    group: "{{ __rabbitmq_group }}"
  - path: "{{ __rabbitmq_log }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - "{{ __rabbitmq_own_log | combine({'name': '.', 'directory_mode': '0755'}) }}"
      - "{{ {'name': '*@*'} | combine(__rabbitmq_own_log) }}"
      - "{{ {'name': 'log'} | combine(__rabbitmq_own_log) }}"
      - "{{ {'name': 'erl_crash.dump'} | combine(__rabbitmq_own_log) }}"
      - "{{ {'name': 'rabbitmq-server*.log*'} | combine(__rabbitmq_by_root) }}"
      - "{{ {'name': 'startup_*'} | combine(__rabbitmq_by_root) }}"
      - "{{ {'name': 'shutdown_*'} | combine(__rabbitmq_by_root) }}"
  # What else is in there is the user's, keys of certificates for example: only too much is taken away.
  - path: "{{ __rabbitmq_config_dir }}"
    directory_mode: "0755"
    file_mode: "0644"
    guarded: false
    rules:
      - name: .
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        also: ["root:root", "root:{{ __rabbitmq_group }}"]
# A Mac's is the home of its user.
__rabbitmq_home_trees:
  - path: "{{ __rabbitmq_home }}"
    directory_mode: "0775"
    file_mode: "0775"
    rules:
      - "{{ __rabbitmq_own_file | combine({'name': '.', 'directory_mode': '0755'}) }}"
      # Erlang wants it to be its owner's alone, and makes it read-only.
      - "{{ __rabbitmq_own_file | combine({'name': '.erlang.cookie', 'file_mode': '0600', 'file_least': '0400'}) }}"
      - "{{ {'name': 'mnesia*'} | combine(__rabbitmq_own_file) }}"
      - "{{ {'name': 'config'} | combine(__rabbitmq_own_file) }}"
      - "{{ {'name': 'schema'} | combine(__rabbitmq_own_file) }}"
      - "{{ {'name': 'plugins-scratch'} | combine(__rabbitmq_own_file) }}"
      - "{{ {'name': 'erl_crash.dump'} | combine(__rabbitmq_own_file) }}"
# The package's policy has labelled its own ports and directories.
__rabbitmq_selinux:
  ports: "{{ __rabbitmq_ports | rejectattr('port', 'in', __rabbitmq_labelled_ports) }}"
  directories: "{{ __rabbitmq_directory_types | rejectattr('path', 'in', [__rabbitmq_data_dir, __rabbitmq_log_dir]) }}"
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
# Who declares accounts turns plugins on and off in the running node; otherwise it reads them when it starts.
__rabbitmq_watched: >-
  {{ ((['rabbitmq.conf', 'rabbitmq-env.conf'] + ([] if rabbitmq_admin_user else ['enabled_plugins']))
    | map('regex_replace', '^', __rabbitmq_config_dir ~ '/') | list) + (__rabbitmq_cookie_files | map(attribute='path') | list) }}
# The package gives this one to its user, so that rabbitmq-plugins can write it.
__rabbitmq_enabled_plugins:
  path: "{{ __rabbitmq_config_dir }}/enabled_plugins"
  content: "{{ lookup('ansible.builtin.template', 'etc/rabbitmq/enabled_plugins.j2') }}"
  mode: "0644"
  user: "{{ __rabbitmq_user }}"
  group: "{{ __rabbitmq_group }}"
  # Without an administrator a change of this file restarts the node, so it is kept as declared.
  keeps_added: "{{ rabbitmq_admin_user | length > 0 and not rabbitmq_prune | bool }}"
# What a new node loads at its first boot, and a refused administrator's node by command.
__rabbitmq_document:
  path: "{{ __rabbitmq_config_dir }}/definitions.json"
  content: "{{ lookup('ansible.builtin.template', 'etc/rabbitmq/definitions.json.j2') }}"
  mode: "0640"
  user: root
  group: "{{ __rabbitmq_group }}"
__rabbitmq_cookie_file: "{{ __rabbitmq_home | default('') }}/.erlang.cookie"
__rabbitmq_cookie_files: >-
  {{ [{'path': __rabbitmq_cookie_file, 'content': rabbitmq_cookie, 'mode': '0400', 'user': __rabbitmq_user,
    'group': __rabbitmq_group}] if rabbitmq_cookie else [] }}
# A node of a running cluster hands over what it leads before it is stopped, by either of two tasks.
__rabbitmq_in_turn: "{{ rabbitmq_wait | bool and rabbitmq_admin_user | length > 0 and rabbitmq_cluster_nodes | length > 1 }}"
__rabbitmq_was_away: >-
  {{ [__rabbitmq_left | default({'skipped': true}), __rabbitmq_parted | default({'skipped': true})]
    | reject('skipped') | length > 0 }}
# The module `member`'s arguments for the cluster and for this node's API.
__rabbitmq_member:
  nodes: "{{ rabbitmq_cluster_nodes }}"
  group_size: "{{ rabbitmq_cluster_nodes | length | rabbitry.stack.group_size(rabbitmq_quorum_group_size | int) }}"
  url: "{{ __rabbitmq_api }}"
  username: "{{ rabbitmq_admin_user }}"
  password: "{{ rabbitmq_users | selectattr('name', 'eq', rabbitmq_admin_user) | map(attribute='password') | first | default('') }}"
  rabbitmqctl: "{{ rabbitmq_ctl or __rabbitmq_ctl }}"
  timeout: "{{ rabbitmq_start_timeout }}"
__rabbitmq_services:
  - name: rabbitry-epmd
    description: Erlang port mapper for RabbitMQ
    command: "{{ __rabbitmq_epmd_by_name if __rabbitmq_by_name else __rabbitmq_epmd_by_number }}"
    user: "{{ __rabbitmq_epmd_user }}"
    # While there is none, any `rabbitmqctl` starts one of its own, which keeps the port, on every address.
    restart_delay: 0.2
    stop_timeout: 10
    ready:
      tcp: "{{ __rabbitmq_epmd_address }}"
    # Where another package brought Erlang, its epmd holds the port already.
    unit_options:
      Unit: "{{ __rabbitmq_epmd_conflicts }}"
  - name: rabbitmq-server
    description: RabbitMQ message broker
    unit: "{{ __rabbitmq_unit }}"
    # The variable makes the script replace itself with Erlang, as in RabbitMQ's official image. An Erlang whose
    # script was killed has lost its output, and takes more than a minute to end.
    command: [/usr/bin/env, RUNNING_UNDER_SYSTEMD=true, "{{ __rabbitmq_server }}"]
    user: "{{ __rabbitmq_user }}"
    working_dir: "{{ __rabbitmq_home }}"
    environment:
      HOME: "{{ __rabbitmq_home }}"
    open_files: "{{ rabbitmq_open_files }}"
    umask: "0027"
    stop_timeout: 120
    after: [rabbitry-epmd]
    # Without it the broker would start an epmd of its own, which survives it.
    wait_for: ["{{ __rabbitmq_epmd_address }}"]
    ready:
      tcp: "{{ __rabbitmq_url_host }}:{{ rabbitmq_port }}"
      timeout: "{{ rabbitmq_start_timeout }}"
    watch: "{{ __rabbitmq_watched }}"
    unit_options:
      Service: [StandardOutput=journal, StandardError=journal]
