---
# Not run: no system of the family was at hand.
# Fedora has it; on RHEL the vendor is the source.
__rabbitmq_packages:
  - rabbitmq-server
# They would start half configured, and epmd on every address.
__rabbitmq_masked_units:
  - rabbitmq-server.service
  - epmd.service
  - epmd.socket
__rabbitmq_user: rabbitmq
__rabbitmq_group: rabbitmq
# The vendor's Erlang brings no account for it.
__rabbitmq_epmd_user: rabbitmq
__rabbitmq_home: /var/lib/rabbitmq
__rabbitmq_default_data_dir: /var/lib/rabbitmq/mnesia
__rabbitmq_default_log_dir: /var/log/rabbitmq
__rabbitmq_config_dir: /etc/rabbitmq
__rabbitmq_unit: rabbitmq-server.service
__rabbitmq_server: /usr/lib/rabbitmq/bin/rabbitmq-server
__rabbitmq_epmd: /usr/bin/epmd
__rabbitmq_ctl: /usr/sbin/rabbitmqctl
# Types of SELinux's policy for the ports that the node opens; 0 is a closed one.
__rabbitmq_port_types:
  - {port: "{{ rabbitmq_port | int }}", type: amqp_port_t}
  - {port: "{{ rabbitmq_management_port | int }}", type: amqp_port_t}
  - {port: "{{ __rabbitmq_ports.tls }}", type: amqp_port_t}
  - {port: "{{ __rabbitmq_management_ports.tls }}", type: amqp_port_t}
  - {port: "{{ rabbitmq_distribution_port | int }}", type: rabbitmq_port_t}
  - {port: 15692, type: amqp_port_t, when: "{{ 'rabbitmq_prometheus' in rabbitmq_plugins and not rabbitmq_tls | bool }}"}
  - {port: 15691, type: amqp_port_t, when: "{{ 'rabbitmq_prometheus' in rabbitmq_plugins and __rabbitmq_ports.tls > 0 }}"}
