argument_specs:
  main:
    short_description: The watcher, which sends alerts about the problems of its host
    options:
      ## The stack
      watch_stack_file:
        description: Path of the stack.json that `./inv describe` writes, on the machine that runs Ansible.
        type: path
        required: true
      watch_host:
        description: This host's name in stack.json.
        type: str
      watch_secrets:
        description: Passwords that this host needs for its checks, by their names in stack.json, such as `monitor` and `redis`.
        type: dict
        default: {}
        no_log: true

      ## Alerts
      watch_notify:
        description: Addresses that alerts are sent to. Each begins with `mailto:`, `https:`, `http:`, `slack:` or `apprise:`.
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_notify
        no_log: true
      watch_ping:
        description: >-
          URL that the watcher requests every minute, so that an outside service notices a dead host; empty for none. `/fail` is appended
          during a problem.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_ping
        no_log: true
      watch_restart:
        description: Whether stalled workers are restarted, at most three times an hour.
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_restart

      ## The service
      watch_bind:
        description: IP address on which the metrics for Prometheus are served, without a login.
        type: str
        default: 127.0.0.1
      watch_port:
        description: TCP port of the metrics for Prometheus.
        type: int
        default: 9672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_port
      watch_python:
        description: Path of the Python, 3.11 or newer, that runs the watcher.
        type: path
        default: /usr/bin/python3

      ## Internal
      watch_program:
        description: Internal. Name of Rabbitry's command in the hints of an alert.
        type: str
        default: ./inv
      watch_option:
        description: Internal. Options appended to each command in an alert, such as ` --env shop`.
        type: str
        default: ""
