"""What the roles rabbitmq and redis are given. A field is the role's variable without the role's prefix."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.packages import pins
from ...module_utils.rabbitmq.deprecated_features import FEATURES, STATISTICS
from ...module_utils.stack.default_logins import GUEST, GUEST_VHOST
from ...module_utils.version import numbers
from ..schema.app_types import App
from ..schema.value_types import Definition
from ..sizes import size
from ..stack import apps as applications
from ..stack import broker_image, cluster_nodes
from ..stack import rabbitmq_entries as entries
from ..stack.rabbitmq_releases import series_pins
from .accounts import Accounts
from .containers import in_directory
from .redis_users import redis_users
from .servers import BACKEND_CONTAINER, LOOPBACK, Servers

MIB = 1024**2


@dataclass(frozen=True, kw_only=True, repr=False)
class Rabbitmq:
    bind: str
    distribution_bind: str
    metrics_bind: str
    anonymous_login: bool
    reach: str
    ctl: str
    ledger_dir: str
    port: int
    management_port: int
    tls: bool
    tls_port: int
    management_tls_port: int
    certificate: Mapping[str, str]
    node_name: str
    cluster_nodes: list[str]
    cluster_tls: bool
    cookie: str
    consumer_timeout: int
    tcp_keepalive: bool
    memory_high_watermark: str | float
    deprecated_features: list[str]
    plugins: list[str]
    vhosts: Sequence[Definition]
    users: Sequence[Definition]
    guest_only_on_loopback: bool
    exchanges: Sequence[Definition]
    queues: Sequence[Definition]
    bindings: Sequence[Definition]
    client_bindings: Sequence[Definition]
    policies: Sequence[Definition]
    operator_policies: Sequence[Definition]
    parameters: Sequence[Definition]
    newer_packages: list[str]
    series_pins: str


def rabbitmq(servers: Servers, apps: Sequence[App], accounts: Accounts) -> Rabbitmq:
    """The variables of the role rabbitmq. Raises ValueError for queues that applications cannot have."""
    decisions, only, speaks = servers.decisions, servers.tls_only, servers.servers_speak_tls
    own_node = cluster_nodes.node_name(decisions.stack_address, servers.is_clustered)
    topology = applications.apps_topology(apps, decisions.stack_dead_letter_limit)
    vhosts = [*applications.app_vhosts(apps), *entries.vhosts(decisions.stack_vhosts)]
    users = applications.app_users(apps) + accounts.broker_users
    if decisions.stack_default_logins:
        vhosts += [] if GUEST_VHOST in (vhost["name"] for vhost in vhosts) else [{"name": GUEST_VHOST}]
        guest = {"name": GUEST, "password": GUEST, "tags": [], "permissions": entries.on_all([GUEST_VHOST])}
        users = [*(user for user in users if user["name"] != GUEST), guest]

    def with_vhost(declared: Sequence[Definition]) -> list[Definition]:
        """Return the entries, with the first application's virtual host for each that names none."""
        return entries.in_vhost(declared, apps[0]["vhost"])

    extra_queues = entries.typed_queues(with_vhost(decisions.stack_extra_queues), apps[0]["queue_type"])
    metrics = ["rabbitmq_prometheus"] if decisions.stack_metrics else []
    has_peers = servers.is_contained or servers.is_clustered
    return Rabbitmq(
        bind=servers.server_bind,
        distribution_bind=servers.bind_without_login if has_peers else LOOPBACK,
        metrics_bind="" if servers.bind_without_login == servers.server_bind else servers.bind_without_login,
        anonymous_login=not servers.guards_ports,
        reach=servers.reach,
        ctl=in_directory(servers, "bin/rabbitmqctl"),
        ledger_dir=in_directory(servers, "ledger"),
        port=decisions.stack_amqp_tls_port if only else decisions.stack_amqp_port,
        management_port=decisions.stack_management_tls_port if only else decisions.stack_management_port,
        tls=only,
        tls_port=decisions.stack_amqp_tls_port if speaks else 0,
        management_tls_port=decisions.stack_management_tls_port if speaks else 0,
        certificate=servers.inputs.stored.certificate,
        node_name=servers.broker_nodes[0] if servers.is_contained else own_node,
        cluster_nodes=servers.broker_nodes if servers.is_clustered else [],
        cluster_tls=servers.nodes_use_tls and servers.inputs.host.name in servers.rabbitmq_on,
        cookie=decisions.stack_erlang_cookie,
        consumer_timeout=applications.apps_consumer_timeout(apps),
        tcp_keepalive=applications.apps_tcp_keepalive(apps),
        memory_high_watermark=_watermark(servers),
        deprecated_features=_deprecated_features(servers),
        plugins=entries.plugins(decisions.stack_parameters) + metrics,
        vhosts=vhosts,
        users=[*_own_users(servers, vhosts), *users],
        # Docker forwards this machine's clients from an address of its own.
        guest_only_on_loopback=not (decisions.stack_default_logins and servers.is_contained),
        exchanges=topology["exchanges"] + with_vhost(entries.exchanges(decisions.stack_exchanges)),
        queues=topology["queues"] + extra_queues,
        bindings=topology["bindings"] + with_vhost(decisions.stack_bindings),
        client_bindings=applications.apps_client_bindings(apps),
        policies=topology["policies"] + with_vhost(decisions.stack_policies),
        operator_policies=with_vhost(decisions.stack_operator_policies),
        parameters=with_vhost(entries.parameters(decisions.stack_parameters)),
        newer_packages=_newer(servers, "rabbitmq"),
        series_pins=_series_pins(servers),
    )


def _own_users(servers: Servers, vhosts: Sequence[Definition]) -> list[Definition]:
    """Return the stack's own two RabbitMQ users: the administrator, and the monitor for figures."""
    decisions, names = servers.decisions, [vhost["name"] for vhost in vhosts]
    return [
        {
            "name": decisions.stack_admin_user,
            "password": decisions.stack_admin_password,
            "tags": ["administrator"],
            "permissions": entries.on_all(names),
        },
        {
            "name": decisions.stack_monitor_user,
            "password": decisions.stack_monitor_password,
            "tags": ["monitoring"],
            "permissions": entries.on_all(names, configure="^$", write="^$", read="^$"),
        },
    ]


def _packaged_release(servers: Servers) -> str | None:
    """The RabbitMQ that the host has from its system after this run; None if the host was not asked."""
    newer = dict(map(pins.split, _newer(servers, "rabbitmq")))
    return newer.get("rabbitmq-server", servers.inputs.host.broker_release)


def broker_release(servers: Servers) -> str | None:
    """The RabbitMQ that the host runs after this run; None if the host was not asked."""
    if servers.is_contained:
        return broker_image.release(broker_image.choose_image(servers.inputs.host.broker_image))
    if servers.decisions.stack_rabbitmq_source == "vendor":
        return servers.decisions.stack_rabbitmq_vendor_version
    return _packaged_release(servers)


def _series_pins(servers: Servers) -> str:
    """The pins that keep the system's RabbitMQ in its series; the vendor's packages have their own."""
    is_systems = servers.decisions.stack_rabbitmq_source != "vendor"
    release = _packaged_release(servers) if is_systems else ""
    return "" if servers.is_contained else series_pins(release or "")


def _deprecated_features(servers: Servers) -> list[str]:
    """The features of Celery before 5.7, which RabbitMQ 4.3 and newer permit only if they are told to.

    They do not follow the applications: a rollback, `dev` or another project may bring an older Celery at any
    time, and the change would restart the broker. A release that is not known yet is taken to be a new one.
    """
    host, release = servers.inputs.host, broker_release(servers)
    # Lines that are there stay. RabbitMQ before 3.13 does not start with them.
    since = (3, 13) if host.permits_deprecated else (4, 3)
    return [] if release is None or () < numbers(release) < since else [*FEATURES, STATISTICS]


def _watermark(servers: Servers) -> str | float:
    """Return the memory use at which RabbitMQ blocks publishers. For a container a fraction is converted to
    MiB of the container's limit, because RabbitMQ sees the whole machine's memory.
    """
    watermark = servers.decisions.stack_memory_high_watermark
    if not servers.is_contained or not re.fullmatch(r"[0-9.]+", str(watermark)):
        return watermark
    return f"{int(size(servers.decisions.stack_container_memory, binary=True) * float(watermark)) // MIB}MiB"


def _newer(servers: Servers, role: str) -> list[str]:
    return [package["pin"] for package in servers.inputs.host.newer_packages if package["role"] == role]


@dataclass(frozen=True, kw_only=True, repr=False)
class Redis:
    bind: str
    reach: str
    ledger_dir: str
    restart: list[str]
    port: int
    tls: bool
    tls_port: int
    certificate: Mapping[str, str]
    password: str
    users: str
    former_password: str
    default_login_changes: bool
    flush_each_write: bool
    nodes: list[str]
    address: str
    sentinel_port: int
    sentinel_tls_port: int
    newer_packages: list[str]


def redis(servers: Servers, apps: Sequence[App], accounts: Accounts) -> Redis:
    decisions, only, speaks = servers.decisions, servers.tls_only, servers.servers_speak_tls
    stored = servers.inputs.stored
    return Redis(
        bind=servers.server_bind,
        reach=servers.reach,
        ledger_dir=in_directory(servers, "ledger"),
        restart=[in_directory(servers, "bin/restart"), BACKEND_CONTAINER] if servers.is_contained else [],
        port=decisions.stack_redis_tls_port if only else decisions.stack_redis_port,
        tls=only,
        tls_port=decisions.stack_redis_tls_port if speaks else 0,
        certificate=stored.certificate if speaks else {},
        password=decisions.stack_redis_password,
        users=redis_users(servers, apps, accounts),
        # Clients keep the former password until their restart.
        former_password=stored.in_use.get("redis", ""),
        default_login_changes=bool(stored.in_use)
        and decisions.stack_default_logins != ("stack_default_logins" in stored.in_use),
        flush_each_write=not servers.uses_rabbitmq,
        nodes=servers.redis_nodes,
        address=decisions.stack_address if servers.redis_nodes else "",
        sentinel_port=decisions.stack_sentinel_tls_port if only else decisions.stack_sentinel_port,
        sentinel_tls_port=decisions.stack_sentinel_tls_port if speaks else 0,
        newer_packages=_newer(servers, "redis"),
    )
