__monitoring_folder: "{{ (ansible_facts | default({}) | rabbitry.stack.layout).configuration }}/prometheus"

__monitoring_settings:
  global: {scrape_interval: 15s}
  rule_files: ["{{ __monitoring_folder }}/rules.yml"]
  scrape_configs:
    - job_name: rabbitry
      file_sd_configs: [{files: ["{{ __monitoring_folder }}/targets.json"]}]
      tls_config: "{{ {'ca_file': __monitoring_folder ~ '/ca.crt'} if monitoring_trusted_ca else {} }}"

__monitoring_command:
  - /usr/bin/prometheus
  - "--config.file={{ __monitoring_folder }}/prometheus.yml"
  - --storage.tsdb.path=/var/lib/prometheus/metrics2
  - "--storage.tsdb.retention.time={{ monitoring_retention }}"
  - "--web.listen-address=127.0.0.1:{{ monitoring_port }}"
