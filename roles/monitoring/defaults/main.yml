# The variables of the role monitoring, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Targets

# Folder with targets.json and rules.yml, on the machine that runs Ansible. You must set it.
# monitoring_files:

# CA certificates, as PEM text, that signed RabbitMQ's; empty without TLS.
monitoring_trusted_ca: ""

## Prometheus

# TCP port on which Prometheus listens, on loopback and without a login.
monitoring_port: 9090

# How long Prometheus keeps metrics, as a duration such as `12h` or `15d`.
monitoring_retention: 15d
