---
# Not run: no system of the family was at hand. RHEL 9 still has Redis.
__redis_packages:
  - redis
# It would start with the package's own configuration, without a password.
__redis_masked_units:
  - redis.service
__redis_user: redis
__redis_group: redis
__redis_default_data_dir: /var/lib/redis
__redis_config_dir: /etc/redis
__redis_config_file: /etc/redis/redis.conf
__redis_unit: redis.service
__redis_server: /usr/bin/redis-server
# Redis 6.2 drops a line with several pairs. Redis 7.0 keeps the last line only.
__redis_save_lines: ["3600 1", "300 100", "60 10000"]
__redis_is_before_7: true
