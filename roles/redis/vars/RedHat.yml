---
# Not run: no system of the family was at hand. RHEL 10 and Fedora have Valkey in the place of Redis.
__redis_packages:
  - valkey
# It would start with the package's own configuration, without a password.
__redis_masked_units:
  - valkey.service
__redis_user: valkey
__redis_group: valkey
__redis_default_data_dir: /var/lib/valkey
__redis_config_dir: /etc/valkey
__redis_config_file: /etc/valkey/valkey.conf
__redis_unit: valkey.service
__redis_server: /usr/bin/valkey-server
# Hints and pages call the client by the name that it has everywhere else, as valkey-compat-redis links it.
__redis_links:
  - path: /usr/bin/redis-cli
    target: valkey-cli
