---
# Names of Debian's package valkey-server, loaded after Debian.yml for `redis_package: valkey`.
__redis_packages:
  - valkey-server
# It would start with the package's own configuration, without a password.
__redis_masked_units:
  - valkey-server.service
__redis_user: valkey
__redis_group: valkey
__redis_default_data_dir: /var/lib/valkey
__redis_config_dir: /etc/valkey
__redis_config_file: /etc/valkey/valkey.conf
__redis_unit: valkey-server.service
__redis_server: /usr/bin/valkey-server
# Hints and pages call the client by the name that it has everywhere else.
__redis_links:
  - path: /usr/bin/redis-cli
    target: valkey-cli
