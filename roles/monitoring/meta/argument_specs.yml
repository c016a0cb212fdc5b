argument_specs:
  main:
    short_description: Prometheus, which reads the metrics of a stack and raises its alerts
    options:
      monitoring_files:
        description: The folder with targets.json and rules.yml, on the machine that runs Ansible.
        type: path
        required: true
      monitoring_port:
        description: Port of Prometheus, on the loopback address; it needs no password.
        type: int
        default: 9090
      monitoring_retention:
        description: How long it keeps what it has read, such as `15d`.
        type: str
        default: 15d
      monitoring_trusted_ca:
        description: The CAs that signed the certificates of RabbitMQ, as PEM; empty without TLS.
        type: str
        default: ""
