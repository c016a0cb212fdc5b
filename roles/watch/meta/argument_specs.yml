argument_specs:
  main:
    short_description: The watcher, which sends alerts about the problems of its host
    options:
      watch_stack_file:
        description: The document stack.json that `./inv describe` writes, on the machine that runs Ansible.
        type: path
        required: true
      watch_host:
        description: This host's name in that document.
        type: str
      watch_secrets:
        description: Passwords by the names that the document refers to, as far as this host may know them.
        type: dict
        default: {}
        no_log: true
      watch_notify:
        description: Where alerts go, as addresses that begin with `mailto:`, `https:`, `http:`, `slack:` or `apprise:`.
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_notify
        no_log: true
      watch_ping:
        description: Address that is called every minute, or its `/fail` while something is wrong; empty for none.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_ping
        no_log: true
      watch_restart:
        description: Whether stalled workers are restarted, at most three times an hour.
        type: bool
        default: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_restart
      watch_bind:
        description: Address at which the metrics for Prometheus are; everybody who reaches it may read them.
        type: str
        default: 127.0.0.1
      watch_port:
        description: Port of the metrics for Prometheus.
        type: int
        default: 9672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_port
      watch_program:
        description: Internal. The program that starts each command in an alert.
        type: str
        default: ./inv
      watch_option:
        description: Internal. Options added to each command in an alert, such as ` --env shop`.
        type: str
        default: ""
      watch_python:
        description: The interpreter that runs it, Python 3.11 or newer.
        type: path
        default: /usr/bin/python3
