"""The settings of RabbitMQ and Redis: which servers, their addresses, accounts, packages and limits."""

from __future__ import annotations

from . import ports
from .broker import RABBITMQ, REDIS
from .option import Option
from .setting import Setting, port_setting

BROKER = {
    "stack_broker": Setting(
        "which message broker to use",
        "rabbitmq",
        choices=(RABBITMQ, REDIS),
        example="redis",
        more="`redis` stores the results anyway and is enough for a small project; "
        "docs/reference/redis-as-broker.md lists its limits.",
    ),
    "stack_redis_package": Setting(
        "a package to install instead of the system's Redis",
        "",
        choices=("valkey",),
        example="valkey",
        more="Debian and Ubuntu have `valkey`. It cannot read the data of an existing Redis.",
    ),
}

MANAGED = {
    "stack_broker_url": Setting(
        "the URL of a managed RabbitMQ, instead of the group `brokers`",
        "",
        secret=True,
        more="docs/reference/managed-servers.md says what managed servers need, and where to put the "
        "passwords. Separate several nodes with `;`: "
        "`amqps://shop@one.example.org/shop;amqps://shop@…`.",
    ),
    "stack_broker_api_url": Setting(
        "the URL of the managed RabbitMQ's management API",
        "",
        secret=True,
        more="Example: `https://broker.example.org`. Without it `status` and `smoke` skip the checks that "
        "need it.",
    ),
    "stack_backend_url": Setting(
        "the URL of a managed Redis, instead of the group `backends`",
        "",
        secret=True,
        more="In `redis://redis.example.org:6379/0` the number is that of the first database.",
    ),
    "stack_broker_database": Setting(
        "whether tasks and results use separate databases in the managed Redis",
        "separate",
        choices=("separate", "shared"),
        example="shared",
        more="With `stack_broker: redis`, `separate` keeps the tasks in database 15 and downwards, and "
        "`shared` beside the results.",
    ),
    "stack_managed_ca": Setting(
        "a file on your machine with the managed servers' CA; if empty, the hosts' CAs are used",
        "",
        type="path",
        form="absolute path",
        example="/etc/ssl/company-ca.crt",
    ),
}

ADDRESSES = {
    "stack_bind": Setting(
        "the address that all services listen on; by default loopback, and for RabbitMQ and Redis also "
        "`stack_address` if the stack has several hosts",
        "{{ '127.0.0.1' | rabbitry.stack.unasked }}",
        form="address",
        example="0.0.0.0",
    ),
    "stack_address": Setting(
        "the address at which other hosts reach this host",
        "{{ ansible_host | default(inventory_hostname) }}",
        form="address",
        example="10.0.0.5",
        more="This may be a private network's address.",
    ),
    "stack_ports": Setting(
        "whether access to ports without a password is restricted",
        "guarded",
        choices=("guarded", "open"),
        empty=True,
        more="`guarded`: ports without a login listen on `stack_address`, not on all addresses; Flower's "
        "/metrics asks for the password; RabbitMQ offers no anonymous login. `open`: none of these.",
    ),
    "stack_amqp_port": port_setting("the broker's port for AMQP", ports.AMQP.number),
    "stack_management_port": port_setting(
        "the broker's port for the management API", ports.MANAGEMENT.number
    ),
    "stack_redis_port": port_setting("the port of Redis", ports.REDIS.number),
    "stack_sentinel_port": port_setting(
        "the port of Sentinel, where several hosts run Redis", ports.SENTINEL.number
    ),
    "stack_flower_port": port_setting("the port of Flower", ports.FLOWER.number, scope="app"),
}

ENCRYPTION = {
    "stack_tls": Setting(
        "whether RabbitMQ and Redis use TLS; `both` also keeps their plain ports open",
        "",
        type="raw",
        form="encryption",
        example="only",
        shape="str | bool",
        more="`only`: AMQP, the management API, Redis and Flower use TLS, and every client checks the host"
        " name. An existing stack goes from `off` to `both` to `only`. Empty: a new stack on "
        "several hosts gets `only`, one on a single host `off`, and an existing stack keeps what it has.",
    ),
    "stack_amqp_tls_port": port_setting("the broker's port for AMQP with TLS", ports.AMQP.tls_number),
    "stack_management_tls_port": port_setting(
        "the port of the management API with TLS", ports.MANAGEMENT.tls_number
    ),
    "stack_redis_tls_port": port_setting("the port of Redis with TLS", ports.REDIS.tls_number),
    "stack_sentinel_tls_port": port_setting("the port of Sentinel with TLS", ports.SENTINEL.tls_number),
    "stack_tls_source": Setting(
        "your own certificate files, on your machine; if empty, Rabbitry issues the certificates",
        {},
        options={
            name: Option(what, type="path", form="absolute path", example=f"/etc/ssl/{name}.pem")
            for name, what in (
                ("certificate", "the certificate, followed by its intermediate certificates"),
                ("key", "the private key, without a password"),
                ("ca", "the CA certificate that clients should trust"),
            )
        },
        example="{certificate: /etc/ssl/db.crt, key: /etc/ssl/db.key, ca: /etc/ssl/company-ca.crt}",
        shape="dict[str, str]",
        more="Example: `{certificate: /etc/ssl/db.crt, key: /etc/ssl/db.key, ca: /etc/ssl/company-ca.crt}`.",
    ),
    "stack_tls_names": Setting(
        "additional names that the hosts' certificates are valid for",
        [],
        elements=Option("a name", form="address", example="broker.example.org"),
        more="Example: `[broker.example.org]`.",
    ),
    "stack_cluster_tls": Setting(
        "whether the nodes of a RabbitMQ cluster use TLS with each other",
        "",
        type="bool",
        example="true",
        shape="bool | str",
        more="The whole cluster has to stop to change it. Empty: a new cluster does unless `stack_tls` is "
        "`off`, and an existing one keeps what it has.",
    ),
}

ACCOUNTS = {
    "stack_vhost": Setting(
        "the application's virtual host",
        "{{ (stack_broker_url | rabbitry.stack.managed_server).vhost or 'app' }}",
        form="broker name",
        example="app",
        scope="app",
    ),
    "stack_user": Setting(
        "the application's account at the broker",
        "{{ (stack_broker_url | rabbitry.stack.managed_server).user or 'app' }}",
        form="broker name",
        example="app",
        scope="app",
    ),
    "stack_admin_user": Setting("the broker's administrator", "admin", form="login"),
    "stack_monitor_user": Setting("the account that reads the broker's state", "monitor", form="login"),
    "stack_flower_user": Setting("the user name for Flower", "flower", form="ascii login"),
    "stack_default_logins": Setting(
        "whether RabbitMQ has `guest`, and Redis takes clients without a password",
        False,
        more="Tutorials assume that. Every account of the machine can then read and change all keys in "
        "Redis. Only for one host that listens on loopback.",
    ),
}

PACKAGES = {
    "stack_rabbitmq_source": Setting(
        "where RabbitMQ's packages come from",
        "distribution",
        choices=("distribution", "vendor"),
        more="`vendor` is a pinned release of the vendor's, or of a mirror.",
    ),
    "stack_rabbitmq_vendor_url": Setting(
        "the repository that has the vendor's packages, or a mirror of it",
        "",
        example="https://mirror.example.org",
    ),
    "stack_rabbitmq_vendor_version": Setting(
        "the RabbitMQ version to install from the vendor",
        "4.4.2",
        form="version",
        example="4.2.10",
        more="Only the newest series gets the vendor's fixes. Brokers of 4.2 and 4.3 move to it with their"
        " data, and never back.",
    ),
    "stack_rabbitmq_vendor_erlang_version": Setting(
        "the Erlang version for the vendor's RabbitMQ", "27.3.4", form="version"
    ),
    "stack_rabbitmq_vendor_key": Setting(
        "a file with the packages' signing key; if empty, the vendor's key is used",
        "",
        type="path",
        example="key.asc",
    ),
}

LIMITS = {
    "stack_open_files": Setting(
        "how many files RabbitMQ, Redis and each of your processes may have open",
        65536,
        minimum=1024,
        maximum=2**20,
    ),
    "stack_memory_high_watermark": Setting(
        "the memory use at which RabbitMQ blocks publishers",
        0.4,
        type="raw",
        form="watermark",
        shape="str | float",
    ),
    "stack_disk_free_limit": Setting(
        "free disk space below which the broker blocks publishers",
        "200MB",
        type="raw",
        form="size",
        shape="str | int",
    ),
}
