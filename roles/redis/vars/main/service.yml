# All that a host gets for Redis, as the role service takes it. An entry without `when` is always there.
# Packages, programs, accounts and directories are named in the platform's file, such as vars/Debian.yml, and all else in names.yml.
---
__redis_service:
  owner: redis
  prune: true
  wait: "{{ redis_wait }}"

  packages:
    names: "{{ __redis_packages + redis_newer_packages }}"
    mask: "{{ __redis_masked_units }}"

  place:
    directories:
      # It belongs to root, so that CONFIG REWRITE is refused and cannot undo what is declared here.
      - path: "{{ __redis_config_dir }}"
        mode: "0750"
        user: root
        group: "{{ __redis_group }}"
        when: "{{ not __redis_homebrew }}"
      - path: "{{ __redis_data_dir }}"
        mode: "0750"
        user: "{{ __redis_user }}"
        group: "{{ __redis_group }}"
      - path: "{{ __redis_sentinel_dir }}"
        mode: "0750"
        user: "{{ __redis_user }}"
        group: "{{ __redis_group }}"
        when: "{{ __redis_replicated }}"
    files:
      - path: "{{ __redis_config_file }}"
        template: etc/redis/redis.conf.j2
        mode: "0640"
        user: root
        group: "{{ __redis_group }}"
      - path: "{{ __redis_sentinel_config_file }}"
        template: etc/redis/sentinel.conf.j2
        mode: "0640"
        user: root
        group: "{{ __redis_group }}"
        when: "{{ __redis_replicated }}"
      # After automatic updates needrestart would restart a master without a handover.
      - path: "{{ __redis_needrestart_file }}"
        template: etc/needrestart/rabbitry-redis.conf.j2
        mode: "0644"
        user: root
        group: root
        when: "{{ __redis_replicated and ansible_facts.os_family == 'Debian' }}"
    # No difference is shown of these.
    secret_files:
      - path: "{{ __redis_access_file }}"
        template: etc/redis/access.conf.j2
        mode: "0640"
        user: root
        group: "{{ __redis_group }}"
      # The key comes first: a server that reads the three files meanwhile keeps what it has.
      - path: "{{ __redis_certificate_path }}.key"
        content: "{{ redis_certificate.key }}"
        mode: "0400"
        user: "{{ __redis_user }}"
        group: "{{ __redis_group }}"
        when: "{{ redis_certificate is truthy }}"
      - path: "{{ __redis_certificate_path }}.crt"
        content: "{{ redis_certificate.certificate }}"
        mode: "0644"
        when: "{{ redis_certificate is truthy }}"
      - path: "{{ __redis_certificate_path }}-ca.crt"
        content: "{{ redis_certificate.ca }}"
        mode: "0644"
        when: "{{ redis_certificate is truthy }}"
      - path: "{{ __redis_acl_file }}"
        template: etc/redis/users.acl.j2
        mode: "0640"
        user: root
        group: "{{ __redis_group }}"
        when: "{{ __redis_replicated }}"
      - path: "{{ __redis_sentinel_access_file }}"
        template: etc/redis/sentinel-access.conf.j2
        mode: "0640"
        user: root
        group: "{{ __redis_group }}"
        when: "{{ __redis_replicated }}"
    absent: "{{ [__redis_needrestart_file] if ansible_facts.os_family == 'Debian' and not __redis_replicated else [] }}"
    links: "{{ __redis_links | default([]) }}"
    trees: "{{ __redis_trees }}"

  definitions:
    - name: redis-server
      command: ["{{ __redis_server }}", "{{ __redis_config_file }}", --daemonize, "no"]
      <<: &server
        description: Redis, the result backend
        unit: "{{ __redis_unit }}"
        user: "{{ __redis_user }}"
        working_dir: "{{ __redis_data_dir }}"
        open_files: "{{ redis_open_files }}"
        umask: "0027"
        # Long enough to write the data to disk.
        stop_timeout: 300
        ready: &ready
          tcp: "{{ __redis_host | rabbitry.stack.with_port(redis_port) }}"
          timeout: "{{ redis_start_timeout }}"
        watch: "{{ __redis_restart_files }}"
        tolerated: "{{ __redis_tolerated }}"
      restart_delay: null
      unit_options:
        Service: "{{ __redis_data_dir | rabbitry.stack.writable_in_unit(usual=__redis_default_data_dir) }}"
      when: "{{ not __redis_replicated and not __redis_homebrew }}"

    # One of several servers starts with its own file, which says who is master. The package's unit must do so too.
    - name: redis-server
      command: ["{{ __redis_server }}", "{{ __redis_state_file }}", --include, "{{ __redis_config_file }}", --daemonize, "no"]
      <<: *server
      # A master that crashed must answer again before `redis_down_after` is over. One that returns during the
      # failover stays a second master for about eight seconds, and what clients write to it is lost.
      restart_delay: 0.5
      unit_options:
        Service: >-
          {{ __redis_data_dir | rabbitry.stack.writable_in_unit(usual=__redis_default_data_dir) + ['ExecStart=',
            'ExecStart=%s %s --include %s --supervised systemd --daemonize no' % (__redis_server, __redis_state_file, __redis_config_file)] }}
      when: "{{ __redis_replicated }}"

    - name: redis-sentinel
      description: Redis Sentinel, which watches the result backend
      command: ["{{ __redis_server }}", "{{ __redis_sentinel_state_file }}", --include, "{{ __redis_sentinel_config_file }}", --sentinel]
      user: "{{ __redis_user }}"
      group: "{{ __redis_group }}"
      working_dir: "{{ __redis_sentinel_dir }}"
      umask: "0027"
      ready:
        tcp: "{{ __redis_host | rabbitry.stack.with_port(redis_sentinel_port) }}"
        timeout: "{{ redis_start_timeout }}"
      # Unlike Redis, Sentinel takes a renewed certificate only at its start.
      watch: >-
        {{ [__redis_sentinel_config_file, __redis_sentinel_access_file]
          + ([__redis_certificate_path ~ '.crt'] if __redis_sentinel_ports.tls else []) }}
      when: "{{ __redis_replicated }}"

    # On macOS `brew services` runs the formula's own command.
    - name: redis-server
      description: Redis, the result backend
      formula: redis
      user: "{{ __redis_user }}"
      stop_timeout: 300
      ready: *ready
      watch: "{{ __redis_restart_files }}"
      tolerated: "{{ __redis_tolerated }}"
      when: "{{ __redis_homebrew }}"

  # The data that Redis must not start without.
  data:
    service: redis-server
    path: "{{ __redis_data_dir }}"
    usual: "{{ __redis_default_data_dir }}"
    content: "{{ __redis_data_files.all }}"
    unused: "{{ __redis_data_files.unused }}"
    files: "{{ __redis_data_files.all + ['node.conf', 'sentinel'] }}"
    brought: "{{ [__redis_data_dir] | difference([__redis_default_data_dir]) }}"
    password: "{{ redis_password }}"
    # Each command there ends with a line end. A base file is a snapshot, which may end in any byte.
    appended: ["{{ __redis_data_files.append_dir }}/{{ __redis_data_files.append_file }}.*.incr.aof"]

  # Redis has no command that tests its files. Without an address it reads them, and exits before it opens any data.
  trial:
    service: redis-server
    command: ["{{ __redis_server }}", "{{ __redis_config_file }}", --port, "0", --tls-port, "0", --unixsocket, "", --pidfile, "", --logfile, "",
              --syslog-enabled, "no", --cluster-enabled, "no", --daemonize, "no", --supervised, "no"]
    reads: ["{{ __redis_config_file }}", "{{ __redis_access_file }}"]
    refusal: FATAL CONFIG FILE ERROR|Fatal error|Unresolved Configuration|Module Configuration detected|Module .* failed to load
    settings: {redis_settings: "{{ redis_settings | list }}"}

  # What the package's unit asks for and a container may be unable to give. It is only known for Debian.
  sandbox:
    service: redis-server
    options: "{{ __redis_sandbox | default({}) }}"
    relaxed: "{{ __redis_sandbox_relaxed | default({}) }}"

  # The package's policy has labelled port 6379 and its own directory.
  selinux:
    when: "{{ ansible_facts.os_family == 'RedHat' }}"
    ports:
      - {port: "{{ redis_port | int }}", type: redis_port_t, when: "{{ redis_port | int != 6379 }}"}
      - {port: "{{ __redis_ports.tls }}", type: redis_port_t, when: "{{ __redis_ports.tls not in [0, 6379] }}"}
      - {port: "{{ __redis_sentinel_ports.tls }}", type: redis_port_t, when: "{{ __redis_sentinel_ports.tls not in [0, 6379] }}"}
    directories:
      - {path: "{{ __redis_data_dir }}", type: redis_var_lib_t, when: "{{ __redis_data_dir != __redis_default_data_dir }}"}
