monitoring_port: 9090
monitoring_retention: 15d
# A stack overrides this with `trusted_ca` of monitoring in plugins/plugin_utils/plan/host_roles.py.
monitoring_trusted_ca: ""
