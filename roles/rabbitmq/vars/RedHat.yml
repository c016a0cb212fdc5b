---
# Not run: no system of the family was at hand.
# Fedora has it; on RHEL the vendor is the source.
__rabbitmq_packages:
  - rabbitmq-server
# They would start half configured, and epmd on every address.
__rabbitmq_held_units:
  - rabbitmq-server.service
  - epmd.service
  - epmd.socket
# Fedora's epmd.socket listens on every address; the service rabbitry-epmd takes its place.
__rabbitmq_masks:
  - path: /etc/systemd/system/epmd.service
    target: /dev/null
  - path: /etc/systemd/system/epmd.socket
    target: /dev/null
__rabbitmq_epmd_conflicts:
  - Conflicts=epmd.socket epmd.service
  - After=epmd.socket epmd.service
__rabbitmq_user: rabbitmq
__rabbitmq_group: rabbitmq
# The vendor's Erlang brings no account for it.
__rabbitmq_epmd_user: rabbitmq
__rabbitmq_home: /var/lib/rabbitmq
__rabbitmq_data_dir: /var/lib/rabbitmq/mnesia
__rabbitmq_log_dir: /var/log/rabbitmq
__rabbitmq_config_dir: /etc/rabbitmq
__rabbitmq_unit: rabbitmq-server.service
__rabbitmq_server: /usr/lib/rabbitmq/bin/rabbitmq-server
__rabbitmq_epmd: /usr/bin/epmd
__rabbitmq_ctl: /usr/sbin/rabbitmqctl
# Types of SELinux's policy, and the ports that have them anyway.
__rabbitmq_labelled_ports: [5671, 5672, 15672, 25672]
__rabbitmq_ports:
  - {port: "{{ rabbitmq_port | int }}", type: amqp_port_t}
  - {port: "{{ rabbitmq_management_port | int }}", type: amqp_port_t}
  - {port: "{{ __rabbitmq_tls_port | int or 5671 }}", type: amqp_port_t}
  - {port: "{{ __rabbitmq_management_tls_port | int or 15672 }}", type: amqp_port_t}
  - {port: "{{ rabbitmq_distribution_port | int }}", type: rabbitmq_port_t}
  - {port: "{{ 15692 if 'rabbitmq_prometheus' in rabbitmq_plugins and not rabbitmq_tls | bool else 15672 }}", type: amqp_port_t}
  - {port: "{{ 15691 if 'rabbitmq_prometheus' in rabbitmq_plugins and __rabbitmq_tls_port | int else 15672 }}", type: amqp_port_t}
__rabbitmq_directory_types:
  - {path: "{{ __rabbitmq_data }}", type: rabbitmq_var_lib_t}
  - {path: "{{ __rabbitmq_log }}", type: rabbitmq_var_log_t}
