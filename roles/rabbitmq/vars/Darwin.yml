---
__rabbitmq_homebrew: true
__rabbitmq_packages: [rabbitmq]
__rabbitmq_masked_units: []
__rabbitmq_user: "{{ __rabbitmq_layout.user }}"
__rabbitmq_group: "{{ __rabbitmq_layout.group }}"
__rabbitmq_default_data_dir: "{{ __rabbitmq_layout.prefix }}/var/lib/rabbitmq/mnesia"
__rabbitmq_default_log_dir: "{{ __rabbitmq_layout.prefix }}/var/log/rabbitmq"
__rabbitmq_config_dir: "{{ __rabbitmq_layout.prefix }}/etc/rabbitmq"
__rabbitmq_ctl: "{{ __rabbitmq_layout.prefix }}/sbin/rabbitmqctl"
# launchd opens std_out.log and std_error.log, with a umask of its own.
# On macOS a new file has the group of its directory, below Homebrew's prefix `admin`: any group is right.
__rabbitmq_trees:
  - path: "{{ __rabbitmq_data_dir }}"
    user: "{{ __rabbitmq_user }}"
  - path: "{{ __rabbitmq_log_dir }}"
    user: "{{ __rabbitmq_user }}"
    directory_mode: "0755"
    file_mode: "0755"
  - path: "{{ __rabbitmq_config_dir }}"
    user: "{{ __rabbitmq_user }}"
    directory_mode: "0755"
    guarded: false
    depth: 0
