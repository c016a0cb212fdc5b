---
__redis_homebrew: true
__redis_packages: [redis]
__redis_masked_units: []
__redis_user: "{{ __redis_layout.user }}"
__redis_group: "{{ __redis_layout.group }}"
__redis_default_data_dir: "{{ __redis_layout.prefix }}/var/db/redis"
# Homebrew's for all formulae: the directory is left as it is.
__redis_config_dir: "{{ __redis_layout.prefix }}/etc"
__redis_config_file: "{{ __redis_config_dir }}/redis.conf"
__redis_server: "{{ __redis_layout.prefix }}/bin/redis-server"
__redis_access_file: "{{ __redis_config_dir }}/redis-access.conf"
# On macOS a new file has the group of its directory, below Homebrew's prefix `admin`: any group is right.
__redis_trees:
  # brew services gives Redis no umask of ours: the directory alone keeps others out.
  - path: "{{ __redis_data_dir }}"
    user: "{{ __redis_user }}"
    directory_mode: "0755"
    file_mode: "0755"
    rules:
      - {name: ., directory_mode: "0750"}
__redis_links:
  # `./inv logs` looks for every service's log in one place.
  - path: "{{ __redis_layout.logs }}/redis-server.log"
    target: "{{ __redis_layout.prefix }}/var/log/redis.log"
