# All that a host gets for RabbitMQ, as the role service takes it. An entry without `when` is always there.
# Packages, programs, accounts and directories are named in the platform's file, such as vars/Debian.yml, and all else in names.yml.
---
# An administrator turns plugins on and off in the running node; without one it reads them when it starts.
__rabbitmq_restart_files: "{{ [__rabbitmq_config_file, __rabbitmq_env_file] + ([] if rabbitmq_admin_user else [__rabbitmq_plugins_file]) }}"

__rabbitmq_service:
  owner: rabbitmq
  prune: true
  wait: "{{ rabbitmq_wait }}"

  packages:
    names: "{{ __rabbitmq_packages + __rabbitmq_vendor.names + rabbitmq_newer_packages }}"
    sources: "{{ __rabbitmq_vendor.sources }}"
    mask: "{{ __rabbitmq_masked_units }}"

  place:
    # The package makes the usual ones.
    directories:
      - path: "{{ __rabbitmq_data_dir }}"
        mode: "0750"
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        when: "{{ __rabbitmq_data_dir not in [__rabbitmq_default_data_dir, __rabbitmq_default_log_dir] }}"
      - path: "{{ __rabbitmq_log_dir }}"
        mode: "0755"
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        when: "{{ __rabbitmq_log_dir not in [__rabbitmq_default_data_dir, __rabbitmq_default_log_dir] }}"
    files:
      - path: "{{ __rabbitmq_config_file }}"
        template: etc/rabbitmq/rabbitmq.conf.j2
        mode: "0644"
        user: root
        group: root
      - path: "{{ __rabbitmq_env_file }}"
        template: etc/rabbitmq/rabbitmq-env.conf.j2
        mode: "0644"
        user: root
        group: root
      # The package gives this one to its user, so that rabbitmq-plugins can write it.
      - path: "{{ __rabbitmq_plugins_file }}"
        content: "[{{ rabbitmq_plugins | unique | sort | join(',') }}].\n"
        mode: "0644"
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        # Without an administrator a change of this file restarts the node, so it is kept as declared.
        keeps_added: "{{ rabbitmq_admin_user | length > 0 and not rabbitmq_prune | bool }}"
      - path: "{{ __rabbitmq_config_dir }}/inter_node_tls.config"
        template: etc/rabbitmq/inter_node_tls.config.j2
        mode: "0644"
        user: root
        group: root
        when: "{{ __rabbitmq_tls_between_nodes }}"
      # After automatic updates needrestart would restart a node, whatever the other nodes are doing.
      - path: "{{ __rabbitmq_needrestart_file }}"
        template: etc/needrestart/rabbitry-rabbitmq.conf.j2
        mode: "0644"
        user: root
        group: root
        when: "{{ ansible_facts.os_family == 'Debian' and rabbitmq_cluster_nodes | length > 1 }}"
      - path: /etc/apt/preferences.d/rabbitry-series
        content: "{{ rabbitmq_series_pins }}"
        mode: "0644"
        user: root
        group: root
        when: "{{ ansible_facts.os_family == 'Debian' and rabbitmq_series_pins is truthy }}"
    # No difference is shown of these.
    secret_files:
      # A new node loads it at its first boot. A node that refuses the administrator gets it by a command.
      - path: "{{ __rabbitmq_definitions_file }}"
        content: "{{ __rabbitmq_definitions | rabbitry.stack.definitions_document | to_nice_json(indent=1) }}\n"
        mode: "0640"
        user: root
        group: "{{ __rabbitmq_group }}"
      - path: "{{ __rabbitmq_cookie_file }}"
        content: "{{ rabbitmq_cookie }}"
        mode: "0400"
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        when: "{{ rabbitmq_cookie is truthy }}"
      # RabbitMQ reads the three files again by itself. The key comes first, so that it keeps what it has meanwhile.
      - path: "{{ __rabbitmq_certificate_path }}.key"
        content: "{{ rabbitmq_certificate.key }}"
        mode: "0400"
        user: "{{ __rabbitmq_user }}"
        group: "{{ __rabbitmq_group }}"
        when: "{{ rabbitmq_certificate is truthy }}"
      - path: "{{ __rabbitmq_certificate_path }}.crt"
        content: "{{ rabbitmq_certificate.certificate }}"
        mode: "0644"
        when: "{{ rabbitmq_certificate is truthy }}"
      - path: "{{ __rabbitmq_certificate_path }}-ca.crt"
        content: "{{ rabbitmq_certificate.ca }}"
        mode: "0644"
        when: "{{ rabbitmq_certificate is truthy }}"
    absent: "{{ [__rabbitmq_needrestart_file] if ansible_facts.os_family == 'Debian' and rabbitmq_cluster_nodes | length < 2 else [] }}"
    links:
      # The package's epmd.socket listens on every address; the service rabbitry-epmd takes its place.
      - {path: /etc/systemd/system/epmd.service, target: /dev/null, when: "{{ not __rabbitmq_homebrew }}"}
      - {path: /etc/systemd/system/epmd.socket, target: /dev/null, when: "{{ not __rabbitmq_homebrew }}"}
      # `./inv logs` looks for every service's log in one place.
      - path: "{{ __rabbitmq_layout.logs }}/rabbitmq-server.log"
        target: "{{ __rabbitmq_default_log_dir }}/std_out.log"
        when: "{{ __rabbitmq_homebrew }}"
    trees: "{{ __rabbitmq_trees }}"

  definitions:
    - name: rabbitry-epmd
      # epmd fails if it is given 0.0.0.0, since it takes loopback beside its address.
      command: "{{ [__rabbitmq_epmd] if rabbitmq_distribution_bind == '0.0.0.0' else [__rabbitmq_epmd, '-address', rabbitmq_distribution_bind] }}"
      <<: &epmd
        description: Erlang port mapper for RabbitMQ
        user: "{{ __rabbitmq_epmd_user }}"
        # While there is none, any `rabbitmqctl` starts one of its own, which keeps the port, on every address.
        restart_delay: 0.2
        stop_timeout: 10
        ready:
          tcp: &epmd_address 127.0.0.1:4369
        # Where another package brought Erlang, its epmd holds the port already.
        unit_options:
          Unit: [Conflicts=epmd.socket epmd.service, After=epmd.socket epmd.service]
      when: "{{ not __rabbitmq_homebrew and not __rabbitmq_binds_to_name }}"

    # epmd takes no names. Each start looks the name up, since the host may have got another address.
    - name: rabbitry-epmd
      command:
        - /bin/sh
        - -c
        - found=$(getent ahostsv4 "$1") && exec "$0" -address "${found%% *}"
        - "{{ __rabbitmq_epmd }}"
        - "{{ rabbitmq_distribution_bind }}"
      <<: *epmd
      when: "{{ not __rabbitmq_homebrew and __rabbitmq_binds_to_name }}"

    - name: rabbitmq-server
      # The variable makes the script replace itself with Erlang, as in RabbitMQ's official image. An Erlang whose
      # script was killed has lost its output, and takes more than a minute to end.
      command: [/usr/bin/env, RUNNING_UNDER_SYSTEMD=true, "{{ __rabbitmq_server }}"]
      <<: &server
        description: RabbitMQ message broker
        user: "{{ __rabbitmq_user }}"
        stop_timeout: 120
        ready:
          tcp: "{{ __rabbitmq_host | rabbitry.stack.with_port(rabbitmq_port) }}"
          timeout: "{{ rabbitmq_start_timeout }}"
        watch: "{{ __rabbitmq_restart_files + ([__rabbitmq_cookie_file] if rabbitmq_cookie else []) }}"
      unit: "{{ __rabbitmq_unit }}"
      working_dir: "{{ __rabbitmq_home }}"
      environment:
        HOME: "{{ __rabbitmq_home }}"
      open_files: "{{ rabbitmq_open_files }}"
      umask: "0027"
      after: [rabbitry-epmd]
      # Without it the broker would start an epmd of its own, which survives it.
      wait_for: [*epmd_address]
      unit_options:
        Service: [StandardOutput=journal, StandardError=journal]
      when: "{{ not __rabbitmq_homebrew }}"

    # On macOS `brew services` runs the formula's own command. It cannot wait for a port mapper, so the broker starts one.
    - name: rabbitmq-server
      formula: rabbitmq
      <<: *server
      log_files: ["{{ __rabbitmq_default_log_dir }}/std_error.log"]
      when: "{{ __rabbitmq_homebrew }}"

  # The data that RabbitMQ must not start without.
  data:
    service: rabbitmq-server
    path: "{{ __rabbitmq_data_dir }}"
    usual: "{{ __rabbitmq_default_data_dir }}"
    content: ["{{ rabbitmq_node_name }}/"]
    others: ["*@*/"]
    keep: "rabbitmq_node_name: %s"
    brought: "{{ [__rabbitmq_data_dir, __rabbitmq_log_dir] | reject('in', [__rabbitmq_default_data_dir, __rabbitmq_default_log_dir]) }}"
    first_start: ["{{ rabbitmq_node_name }}", "{{ rabbitmq_node_name }}-feature_flags"]
    # Classic queues confirm a message without a flush. A new data directory inherits this from the home.
    synchronous: "{{ [] if __rabbitmq_homebrew else [__rabbitmq_home, __rabbitmq_data_dir] }}"
    # A node that reports a failure is restarted, unless the cluster lacks another node already.
    username: "{{ '' if __rabbitmq_absent | default([]) else rabbitmq_admin_user }}"
    password: "{{ __rabbitmq_member_arguments.password }}"

  # The running node reads the file as it would at its start. What it logs meanwhile is printed instead.
  trial:
    service: rabbitmq-server
    command:
      - "{{ __rabbitmq_ctl }}"
      - eval
      - >-
        Output = group_leader(), group_leader(whereis(init), self()),
        Keep = fun(#{meta := #{pid := Me}} = Event, Me) -> Me ! {logged, Event}, stop; (_, _) -> ignore end,
        logger:add_primary_filter(rabbitry_trial, {Keep, self()}),
        catch rabbit_prelaunch_conf:generate_config_from_cuttlefish_files(rabbit_prelaunch:get_context(), ["{{ __rabbitmq_config_file }}"], undefined),
        logger:remove_primary_filter(rabbitry_trial),
        {messages, Logged} = process_info(self(), messages),
        Lines = [[logger_formatter:format(Event, #{template => [msg]}), 10] || {logged, #{level := error} = Event} <- Logged],
        io:format(Output, "~ts", [Lines]).
    reads: ["{{ __rabbitmq_config_file }}"]
    refusal: You've tried to set|Error (?:preparing|parsing) configuration
    settings: {rabbitmq_settings: "{{ rabbitmq_settings | list }}"}

  # The package's policy has labelled the usual ports and directories.
  selinux:
    when: "{{ ansible_facts.os_family == 'RedHat' }}"
    ports: "{{ __rabbitmq_port_types | rejectattr('port', 'in', [0, 5671, 5672, 15672, 25672]) }}"
    directories:
      - path: "{{ __rabbitmq_data_dir }}"
        type: rabbitmq_var_lib_t
        when: "{{ __rabbitmq_data_dir not in [__rabbitmq_default_data_dir, __rabbitmq_default_log_dir] }}"
      - path: "{{ __rabbitmq_log_dir }}"
        type: rabbitmq_var_log_t
        when: "{{ __rabbitmq_log_dir not in [__rabbitmq_default_data_dir, __rabbitmq_default_log_dir] }}"
