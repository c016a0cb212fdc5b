# Written by `./inv render` from the function.
DOCUMENTATION:
  name: stack_description
  author: The Rabbitry contributors
  short_description: Return the content of stack.json, which describes the whole stack to the commands, without
    any password; rabbitry/stack/model.py reads it
  description: |-
    Return the content of stack.json, which describes the whole stack to the commands, without any
    password; rabbitry/stack/model.py reads it.

    `decisions`: broker and managed (from brokers.py beside this file), env, runs_on, broker_host,
    backend_host, flower_host (what the stack's processes connect to), management_host (that of RabbitMQ's
    API, "" without one), broker_on, backend_on, flower_on (hosts that reach or run these), brokers,
    broker_nodes, brokers_on (address, node and host of each RabbitMQ), amqp_port, management_port,
    redis_port, sentinel_port, master (its name in the sentinels), watch (whether each host has the watcher),
    watch_port, metrics (whether Prometheus reads the stack), users (mapping of account to user name); with
    TLS also tls (`both` or `only`), encrypted (whether clients use it, by endpoint), trusted (its CAs, as
    PEM) and plain_ports (those of AMQP, management and Redis without TLS). `apps`: from apps.py beside this
    file. `hosts`: name, address, node (its address for other hosts), connection, supervisor, logs
    (directory), groups, watch_address (where Prometheus reads its
    watcher), workers and programs ({label of an application: its workers, or other programs, on this host}),
    and whether it makes backups (backup) and runs Prometheus (monitors). Raises KeyError for a missing key.
EXAMPLES: |
  {{ decisions | rabbitry.stack.stack_description(apps, hosts) }}
