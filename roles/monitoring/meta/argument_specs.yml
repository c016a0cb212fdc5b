argument_specs:
  main:
    short_description: Prometheus, which reads the metrics of a stack and raises its alerts
    options:
      ## Targets
      monitoring_files:
        description: Folder with targets.json and rules.yml, on the machine that runs Ansible.
        type: path
        required: true
      monitoring_trusted_ca:
        description: CA certificates, as PEM text, that signed RabbitMQ's; empty without TLS.
        type: str
        default: ""

      ## Prometheus
      monitoring_port:
        description: TCP port on which Prometheus listens, on loopback and without a login.
        type: int
        default: 9090
      monitoring_retention:
        description: How long Prometheus keeps metrics, as a duration such as `12h` or `15d`.
        type: str
        default: 15d
