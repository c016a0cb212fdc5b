---
__rabbitmq_packages:
  - rabbitmq-server
# They would start half configured, and epmd on every address.
__rabbitmq_masked_units:
  - rabbitmq-server.service
  - epmd.service
  - epmd.socket
__rabbitmq_user: rabbitmq
__rabbitmq_group: rabbitmq
__rabbitmq_epmd_user: epmd
__rabbitmq_home: /var/lib/rabbitmq
__rabbitmq_default_data_dir: /var/lib/rabbitmq/mnesia
__rabbitmq_default_log_dir: /var/log/rabbitmq
__rabbitmq_config_dir: /etc/rabbitmq
__rabbitmq_unit: rabbitmq-server.service
__rabbitmq_server: /usr/lib/rabbitmq/bin/rabbitmq-server
__rabbitmq_epmd: /usr/bin/epmd
__rabbitmq_ctl: /usr/sbin/rabbitmqctl
