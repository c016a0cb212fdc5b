---
__rabbitmq_packages:
  - rabbitmq-server
# They would start half configured, and epmd on every address.
__rabbitmq_held_units:
  - rabbitmq-server.service
  - epmd.service
  - epmd.socket
# Debian's epmd.socket listens on every address; the service rabbitry-epmd takes its place.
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
__rabbitmq_epmd_user: epmd
__rabbitmq_home: /var/lib/rabbitmq
__rabbitmq_data_dir: /var/lib/rabbitmq/mnesia
__rabbitmq_log_dir: /var/log/rabbitmq
__rabbitmq_config_dir: /etc/rabbitmq
__rabbitmq_unit: rabbitmq-server.service
__rabbitmq_server: /usr/lib/rabbitmq/bin/rabbitmq-server
__rabbitmq_epmd: /usr/bin/epmd
__rabbitmq_ctl: /usr/sbin/rabbitmqctl
__rabbitmq_pin_files:
  - {path: /etc/apt/preferences.d/rabbitry-series, content: "{{ rabbitmq_series_pins }}", mode: "0644", user: root, group: root}
