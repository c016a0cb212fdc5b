# The variables of the role watch, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## The stack

# Path of the stack.json that `./inv describe` writes, on the machine that runs Ansible. You must set it.
# watch_stack_file:

# This host's name in stack.json.
watch_host: "{{ inventory_hostname }}"

# Passwords that this host needs for its checks, by their names in stack.json, such as `monitor` and `redis`.
watch_secrets: {}

## Alerts

# Addresses that alerts are sent to. Each begins with `mailto:`, `https:`, `http:`, `slack:` or `apprise:`.
watch_notify: []

# URL that the watcher requests every minute, so that an outside service notices a dead host; empty for none. `/fail` is appended
# during a problem.
watch_ping: ""

# Whether stalled workers are restarted, at most three times an hour.
watch_restart: false

## The service

# IP address on which the metrics for Prometheus are served, without a login.
watch_bind: 127.0.0.1

# TCP port of the metrics for Prometheus.
watch_port: 9672

# Path of the Python, 3.11 or newer, that runs the watcher.
watch_python: /usr/bin/python3

## Internal: only Rabbitry's own playbooks set these

# Name of Rabbitry's command in the hints of an alert.
watch_program: ./inv

# Options appended to each command in an alert, such as ` --env shop`.
watch_option: ""
