---
# The official image, and what stands in for it: nothing is installed, standard output is the log.
__rabbitmq_config_dir: /etc/rabbitmq
__rabbitmq_default_data_dir: /var/lib/rabbitmq/mnesia
__rabbitmq_default_log_dir: /var/log/rabbitmq
__rabbitmq_user: rabbitmq
__rabbitmq_group: rabbitmq
