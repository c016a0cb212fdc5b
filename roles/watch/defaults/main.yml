watch_host: "{{ inventory_hostname }}"
# A stack overrides this with `secrets` of watch in plugins/plugin_utils/plan/host_roles.py.
watch_secrets: {}
# A stack overrides this with the setting `stack_watch_notify`.
watch_notify: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_notify
# A stack overrides this with the setting `stack_watch_ping`.
watch_ping: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_ping
# A stack overrides this with the setting `stack_watch_restart`.
watch_restart: false  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_restart
# A stack overrides this with `watch_bind` of ports in plugins/plugin_utils/plan/ports.py.
watch_bind: 127.0.0.1
# A stack overrides this with the setting `stack_watch_port`.
watch_port: 9672  # `./inv render` copies from plugins/plugin_utils/schema/: stack_watch_port
# A stack overrides this with `program` of watch in plugins/plugin_utils/plan/host_roles.py.
watch_program: ./inv
# A stack overrides this with `option` of watch in plugins/plugin_utils/plan/host_roles.py.
watch_option: ""
# A stack overrides this with `python` of watch in plugins/plugin_utils/plan/host_roles.py.
watch_python: /usr/bin/python3
