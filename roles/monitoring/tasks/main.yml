- name: Prometheus is running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: monitoring
    # Without the mask it would start with the package's own configuration.
    service_packages: {names: [prometheus], mask: [prometheus.service]}

    service_place:
      files:
        - path: "{{ __monitoring_folder }}/prometheus.yml"
          template: etc/rabbitry/prometheus/prometheus.yml.j2
        - path: "{{ __monitoring_folder }}/rules.yml"
          content: "{{ lookup('ansible.builtin.file', monitoring_files ~ '/rules.yml', rstrip=false) }}"
        - path: "{{ __monitoring_folder }}/targets.json"
          content: "{{ lookup('ansible.builtin.file', monitoring_files ~ '/targets.json', rstrip=false) }}"
        - path: "{{ __monitoring_folder }}/ca.crt"
          content: "{{ monitoring_trusted_ca }}"

    __monitoring_command:
      - /usr/bin/prometheus
      - --config.file={{ __monitoring_folder }}/prometheus.yml
      - --storage.tsdb.path=/var/lib/prometheus/metrics2
      - --storage.tsdb.retention.time={{ monitoring_retention }}
      - --web.listen-address=127.0.0.1:{{ monitoring_port }}

    service_definitions:
      - name: prometheus
        description: Prometheus, which reads the metrics of the stack
        unit: prometheus.service
        command: "{{ __monitoring_command }}"
        user: prometheus
        ready: {http: "http://127.0.0.1:{{ monitoring_port }}/-/ready"}
        # It notices other targets by itself.
        watch: ["{{ __monitoring_folder }}/prometheus.yml", "{{ __monitoring_folder }}/rules.yml"]
        unit_options:
          Service: ["ExecStart=", "ExecStart={{ __monitoring_command | join(' ') }}"]
