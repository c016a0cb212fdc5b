---
# The official image, and what stands in for it: nothing is installed.
__redis_user: redis
__redis_group: redis
__redis_default_data_dir: /data
__redis_config_dir: /etc/redis
__redis_config_file: /etc/redis/redis.conf
