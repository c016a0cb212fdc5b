"""Each port of a stack with its default number, login and TLS, for the settings, preflight and the manual."""

from __future__ import annotations

from dataclasses import dataclass

PASSWORD = "password"
BIND = "loopback, and `stack_address` if the stack has several hosts"
ADDRESS = "loopback, or `stack_address` if the stack has several hosts"


@dataclass(frozen=True, kw_only=True)
class Port:
    """A port that a service of the stack listens on, with its login and, if it has one, its TLS counterpart.

    `number` is the default of `variable`. `group` has the hosts that listen ("" is all), if the variable
    `needs` is true. `bind` is the role's variable with the address, and `at` says it for the manual. `login`
    is "" for none. `encrypted_by` is the (variable, value) with which this same port speaks TLS.
    """

    what: str
    number: int
    variable: str = ""
    tls_number: int = 0
    tls_variable: str = ""
    encrypted_by: tuple[str, object] | None = None
    group: str = ""
    needs: str = ""
    bind: str
    at: str = BIND
    login: str = PASSWORD
    is_published: bool = False
    """Whether a stack in containers has it on the machine."""
    needed_by: str


AMQP = Port(
    what="AMQP",
    number=5672,
    variable="stack_amqp_port",
    tls_number=5671,
    tls_variable="stack_amqp_tls_port",
    group="brokers",
    bind="rabbitmq_bind",
    is_published=True,
    needed_by="workers, beat, Flower, senders of tasks",
)
MANAGEMENT = Port(
    what="the management API",
    number=15672,
    variable="stack_management_port",
    tls_number=15671,
    tls_variable="stack_management_tls_port",
    group="brokers",
    bind="rabbitmq_bind",
    at=ADDRESS,
    is_published=True,
    needed_by="the stack's hosts, administrators",
)
EPMD = Port(
    what="Erlang's port mapper",
    number=4369,
    group="brokers",
    bind="rabbitmq_distribution_bind",
    at="loopback, and `stack_address` in a cluster",
    login="",
    needed_by="the other brokers",
)
DISTRIBUTION = Port(
    what="Erlang distribution, where whoever has the cookie can run code",
    number=25672,
    variable="rabbitmq_distribution_port",
    encrypted_by=("rabbitmq_cluster_tls", True),
    group="brokers",
    bind="rabbitmq_distribution_bind",
    at="loopback, or `stack_address` in a cluster",
    login="the cookie",
    needed_by="the other brokers",
)
METRICS = Port(
    what="RabbitMQ's metrics",
    number=15692,
    tls_number=15691,
    group="brokers",
    needs="stack_metrics",
    bind="rabbitmq_metrics_bind",
    at=ADDRESS,
    login="",
    needed_by="Prometheus",
)
REDIS = Port(
    what="Redis",
    number=6379,
    variable="stack_redis_port",
    tls_number=6380,
    tls_variable="stack_redis_tls_port",
    group="backends",
    bind="redis_bind",
    is_published=True,
    needed_by="the stack's hosts, readers of results",
)
SENTINEL = Port(
    what="Sentinel",
    number=26379,
    variable="stack_sentinel_port",
    tls_number=26380,
    tls_variable="stack_sentinel_tls_port",
    group="backends",
    bind="redis_bind",
    at="loopback and `stack_address`, if several hosts run Redis",
    needed_by="the stack's hosts, readers of results",
)
FLOWER = Port(
    what="Flower",
    number=5555,
    variable="stack_flower_port",
    encrypted_by=("stack_tls", "only"),
    group="dashboard",
    bind="flower_bind",
    at="loopback",
    is_published=True,
    needed_by="administrators",
)
WATCHER = Port(
    what="the watcher's metrics",
    number=9672,
    variable="stack_watch_port",
    needs="stack_watch",
    bind="watch_bind",
    at="loopback, or `stack_address` if Prometheus runs on another host",
    login="",
    needed_by="Prometheus",
)
PORTS = (AMQP, MANAGEMENT, EPMD, DISTRIBUTION, METRICS, REDIS, SENTINEL, FLOWER, WATCHER)
# The variable of each plain port, with that of the port that speaks TLS in its place.
TLS_VARIABLES = {port.variable: port.tls_variable for port in PORTS if port.tls_variable}
# The ports of RabbitMQ and Redis that a variable decides.
SERVER_PORTS = [port for port in PORTS if port.variable and port.group in ("brokers", "backends")]
