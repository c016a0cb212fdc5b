---
__rabbitmq_packages: [rabbitmq]
__rabbitmq_held_units: []
__rabbitmq_names_cluster: true
__rabbitmq_masks:
  # `./inv logs` looks for every service's log in one place.
  - path: "{{ __rabbitmq_layout.logs }}/rabbitmq-server.log"
    target: "{{ __rabbitmq_log_dir }}/std_out.log"
__rabbitmq_layout: "{{ ansible_facts | rabbitry.stack.layout }}"
__rabbitmq_prefix: "{{ __rabbitmq_layout.prefix }}"
__rabbitmq_user: "{{ __rabbitmq_layout.user }}"
__rabbitmq_group: "{{ __rabbitmq_layout.group }}"
__rabbitmq_data_dir: "{{ __rabbitmq_prefix }}/var/lib/rabbitmq/mnesia"
__rabbitmq_log_dir: "{{ __rabbitmq_prefix }}/var/log/rabbitmq"
__rabbitmq_config_dir: "{{ __rabbitmq_prefix }}/etc/rabbitmq"
__rabbitmq_ctl: "{{ __rabbitmq_prefix }}/sbin/rabbitmqctl"
# launchd opens std_out.log and std_error.log, with a umask of its own.
# On macOS a new file has the group of its directory, below Homebrew's prefix `admin`: any group is right.
__rabbitmq_trees:
  - path: "{{ __rabbitmq_data }}"
    user: "{{ __rabbitmq_user }}"
  - path: "{{ __rabbitmq_log }}"
    user: "{{ __rabbitmq_user }}"
    directory_mode: "0755"
    file_mode: "0644"
  - path: "{{ __rabbitmq_config_dir }}"
    user: "{{ __rabbitmq_user }}"
    directory_mode: "0755"
    file_mode: "0644"
    guarded: false
__rabbitmq_environment_lines:
  # As the formula has them: below its own prefix nothing is found without.
  - "CONFIG_FILE={{ __rabbitmq_config_dir }}/rabbitmq"
  - PLUGINS_DIR="{{ __rabbitmq_prefix }}/opt/rabbitmq/plugins:{{ __rabbitmq_prefix }}/share/rabbitmq/plugins"
  # Over ssh nothing of Homebrew's is found, and rabbitmqctl needs its Erlang.
  - PATH="{{ __rabbitmq_prefix }}/bin:$PATH"
  # brew services knows no umask.
  - umask 0027
  # launchd gives 256, `brew services` does not let a formula ask for more, and the kernel may allow less.
  - ulimit -S -n {{ rabbitmq_open_files }} 2>/dev/null || ulimit -S -n 10240
# No port mapper of its own: brew services cannot make the broker wait for one, so the broker starts it.
__rabbitmq_services:
  - name: rabbitmq-server
    description: RabbitMQ message broker
    formula: rabbitmq
    user: "{{ __rabbitmq_user }}"
    stop_timeout: 120
    ready:
      tcp: "{{ __rabbitmq_url_host }}:{{ rabbitmq_port }}"
      timeout: "{{ rabbitmq_start_timeout }}"
    log_files: ["{{ __rabbitmq_log_dir }}/std_error.log"]
    watch: "{{ __rabbitmq_watched }}"
