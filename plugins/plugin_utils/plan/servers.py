"""Where a stack's servers run, and by which addresses, ports and logins one host reaches them."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from ...module_utils.stack.default_logins import REDIS_USER
from ...module_utils.stack.groups import APPLICATION_GROUPS
from ..server_settings import is_loopback
from ..stack import brokers, cluster_nodes
from ..stack.description import stack_hosts
from ..stack.managed_addresses import Server, managed_server
from .inputs import Inputs

# The services of compose/compose.yaml.
BROKER_CONTAINERS = ("rabbitmq-server", "rabbitmq-server-2", "rabbitmq-server-3")
BACKEND_CONTAINER = "redis-server"
MASTER_NAME = "stack"
LOOPBACK, EVERYWHERE = "127.0.0.1", "0.0.0.0"


@dataclass(frozen=True)
class Endpoint:
    """A server as its clients reach it from the hosts; `host` is "" when the stack has no such server."""

    host: str
    port: int
    tls: bool

    def url(self, host: str = "") -> str:
        """Return this server's HTTP or HTTPS URL, with `host` in place of its own host name if given; "" when
        the stack has no such server.
        """
        return f"http{'s' if self.tls else ''}://{host or self.host}:{self.port}" if self.host else ""


class Servers:
    """Where the stack's RabbitMQ, Redis and Flower run, and how the host `inputs.host` reaches them.
    Attributes that end in `_on` hold names of inventory hosts.
    """

    def __init__(self, inputs: Inputs) -> None:
        self.inputs = inputs
        self.decisions = decisions = inputs.decisions
        self.is_contained = decisions.stack_runs_on == "compose"
        self.managed_broker: Server = managed_server(decisions.stack_broker_url)
        self.managed_api: Server = managed_server(decisions.stack_broker_api_url)
        self.managed_backend: Server = managed_server(decisions.stack_backend_url)
        # The groups in whose place managed servers are.
        self.managed = brokers.managed_groups(vars(decisions))
        self.broker = brokers.broker_kind(decisions.stack_broker, self.managed)
        self.uses_rabbitmq = self.broker["kind"] == brokers.RABBITMQ
        self.hosts = stack_hosts(inputs.inventory.groups)

        self.serves_other_hosts = len(self.hosts) > 1 and bool(self.rabbitmq_on or self.redis_on)
        # Where Flower, programs and Docker's ports listen.
        self.bind = decisions.stack_bind or LOOPBACK

        self.tls = str(decisions.stack_tls or "off") if decisions.stack_tls != "" else self._default_tls()
        self.clients_use_tls = self.tls != "off"
        self.tls_only = self.tls == "only"
        # Turning TLS off takes two runs: clients, then servers.
        self.servers_speak_tls = self.clients_use_tls or "stack_tls" in inputs.stored.in_use

    def _default_tls(self) -> str:
        """An existing stack keeps what it has, since it may have clients that only the user knows."""
        if in_use := self.inputs.stored.in_use:
            return in_use.get("stack_tls", "off")
        return "only" if self.serves_other_hosts else "off"

    @property
    def nodes_use_tls(self) -> bool:
        """Whether the nodes of the cluster use TLS with each other. They cannot change that one by one."""
        if len(self.rabbitmq_on) < 2:
            return False
        if (asked := self.decisions.stack_cluster_tls) != "":
            return bool(asked)
        found = self.inputs.inventory.cluster_has_tls
        return self.clients_use_tls if found is None else found

    # Which hosts run what.

    @cached_property
    def rabbitmq_on(self) -> list[str]:
        is_own = self.uses_rabbitmq and not self.broker["managed"]
        return self.inputs.inventory.hosts_of("brokers") if is_own else []

    @cached_property
    def redis_on(self) -> list[str]:
        return [] if "backends" in self.managed else self.inputs.inventory.hosts_of("backends")

    @property
    def backend_on(self) -> str:
        """The first host that runs Redis; for a managed Redis the first worker host, from which it is
        reached.
        """
        return self._first(self.redis_on, self.inputs.inventory.hosts_of("workers"))

    @property
    def broker_on(self) -> str:
        workers = self.inputs.inventory.hosts_of("workers")
        return self._first(self.rabbitmq_on, workers if self.broker["managed"] else [self.backend_on])

    @property
    def flower_on(self) -> str:
        return self._first(self.inputs.inventory.hosts_of("dashboard"), [self.broker_on])

    def _first(self, *choices: list[str]) -> str:
        """Return the first host of the first non-empty list in `choices`, or this host if all are empty,
        which preflight refuses.
        """
        return next((host for hosts in choices for host in hosts), self.inputs.host.name)

    @property
    def applications_on(self) -> list[str]:
        """The hosts that have the applications' releases."""
        hosts_of = self.inputs.inventory.hosts_of
        return list(dict.fromkeys(host for group in APPLICATION_GROUPS for host in hosts_of(group)))

    @property
    def host_groups(self) -> list[str]:
        """The groups of this host, without those of a server that the stack does not run."""
        unused = brokers.unused_groups(self.broker["kind"], self.managed)
        return [group for group in self.inputs.host.groups if group not in unused]

    # Addresses.

    def address_of(self, host: str) -> str:
        return self.inputs.inventory.addresses.get(host, host)

    def _reached_at(self, host: str) -> str:
        """Return the address at which clients reach a host's servers: its `stack_address`. A stack of one
        host uses `stack_bind` instead, unless the user's own certificate requires the name.
        """
        by_name = len(self.hosts) != 1 or self.decisions.stack_tls_source
        return self.address_of(host) if by_name else self.bind

    @property
    def server_bind(self) -> str:
        """The addresses on which RabbitMQ and Redis listen, with a space between them."""
        if self.serves_other_hosts and not self.decisions.stack_bind:
            return f"{self.decisions.stack_address} {LOOPBACK}"
        return self.service_bind

    @property
    def service_bind(self) -> str:
        """The address on which Flower listens: `stack_bind`, or 0.0.0.0 inside a container."""
        return EVERYWHERE if self.is_contained else self.bind

    @property
    def guards_ports(self) -> bool:
        """Whether access to the ports that need no login, such as those for metrics, is restricted."""
        return self.decisions.stack_ports != "open"

    @property
    def bind_without_login(self) -> str:
        """The address on which ports without a login listen. With several hosts that is `stack_address`,
        unless `stack_bind` names another one, or all addresses for ports that are not guarded.
        """
        asked = self.decisions.stack_bind
        is_limited = asked == EVERYWHERE and self.guards_ports and self.inputs.host.has_address
        if len(self.hosts) > 1 and (is_limited or not asked):
            return self.decisions.stack_address
        return self.service_bind

    @property
    def reach(self) -> str:
        """The address at which a role connects to the server that it sets up; "" means the
        listening address.
        """
        if self.is_contained:
            return self.bind
        return self.decisions.stack_address if self.decisions.stack_tls_source else ""

    def _endpoint(self, managed: Server, on: str, plain_port: int, tls_port: int) -> Endpoint:
        if managed["hosts"]:
            return Endpoint(managed["hosts"][0], managed["port"], managed["tls"])
        port = tls_port if self.clients_use_tls else plain_port
        return Endpoint(self._reached_at(on), port, self.clients_use_tls)

    @cached_property
    def amqp(self) -> Endpoint:
        ports = self.decisions.stack_amqp_port, self.decisions.stack_amqp_tls_port
        return self._endpoint(self.managed_broker, self.broker_on, *ports)

    @cached_property
    def management(self) -> Endpoint:
        """The endpoint of RabbitMQ's management API. Its host is "" when the stack has no RabbitMQ, or a
        managed one whose API is not given.
        """
        ports = self.decisions.stack_management_port, self.decisions.stack_management_tls_port
        found = self._endpoint(self.managed_api, self.broker_on, *ports)
        if self.rabbitmq_on or self.managed_api["hosts"]:
            return found
        return Endpoint("", found.port, found.tls and "brokers" not in self.managed)

    @cached_property
    def redis(self) -> Endpoint:
        ports = self.decisions.stack_redis_port, self.decisions.stack_redis_tls_port
        return self._endpoint(self.managed_backend, self.backend_on, *ports)

    @property
    def sentinel_port(self) -> int:
        decisions = self.decisions
        return decisions.stack_sentinel_tls_port if self.clients_use_tls else decisions.stack_sentinel_port

    @property
    def redis_user(self) -> str:
        """The user with which the stack's clients log in to Redis; "" for Redis' own default."""
        return self.managed_backend["user"] or (REDIS_USER if self.decisions.stack_default_logins else "")

    @property
    def _is_flower_apart(self) -> bool:
        """Whether Flower listens on loopback, while the stack's servers are reached by their hosts' names."""
        return len(self.hosts) > 1 and is_loopback(self.inputs.inventory.flower_bind or LOOPBACK)

    @property
    def flower_host(self) -> str:
        bind = self.inputs.inventory.flower_bind or LOOPBACK
        return bind if self._is_flower_apart else self._reached_at(self.flower_on)

    @property
    def flower_uses_tls(self) -> bool:
        """Flower has one port, so it speaks TLS only when all servers do. Apart from them it needs none."""
        return self.tls_only and not self._is_flower_apart

    # Several Redis replicate, and a Sentinel beside each says which one is master.

    @property
    def redis_nodes(self) -> list[str]:
        """The addresses of all Redis servers when Redis is replicated; [] when there is only one."""
        return [self.address_of(host) for host in self.redis_on] if len(self.redis_on) > 1 else []

    @property
    def master_name(self) -> str:
        return self.inputs.overrides.redis_master_name or MASTER_NAME

    @property
    def redis_for_clients(self) -> str:
        """The name by which workers, beat and Flower reach a single Redis."""
        return BACKEND_CONTAINER if self.is_contained else self.redis.host

    @property
    def redis_password(self) -> str:
        """The password with which clients log in to Redis; "" for a managed Redis whose URL has no login."""
        is_open = "backends" in self.managed and not self.managed_backend["login"]
        return "" if is_open else self.decisions.stack_redis_password

    # Several RabbitMQ are one cluster.

    @property
    def broker_containers(self) -> list[str]:
        return list(BROKER_CONTAINERS[: self.decisions.stack_broker_nodes])

    @property
    def brokers_on(self) -> list[str]:
        """The inventory host of each RabbitMQ node; in containers all nodes have the same host."""
        if self.is_contained:
            return self.rabbitmq_on[:1] * self.decisions.stack_broker_nodes
        return self.rabbitmq_on

    @property
    def is_clustered(self) -> bool:
        return len(self.brokers_on) > 1

    @property
    def broker_addresses(self) -> list[str]:
        """The address of each RabbitMQ node. In containers all get the first node's address, because only
        that node can be reached from the host.
        """
        if self.is_clustered and not self.is_contained:
            return [self.address_of(host) for host in self.rabbitmq_on]
        return [self.amqp.host] * len(self.brokers_on)

    @property
    def broker_nodes(self) -> list[str]:
        if self.is_contained:
            return [f"rabbit@{name}" for name in self.broker_containers]
        return [cluster_nodes.node_name(address, self.is_clustered) for address in self.broker_addresses]

    @cached_property
    def brokers_for_clients(self) -> list[str]:
        """The brokers in the order in which this host's workers, beat and Flower try them."""
        if self.is_contained:
            return self.broker_containers
        # An inventory that only names hosts for `destroy` has no broker.
        addresses = (
            self.managed_broker["hosts"]
            or self.broker_addresses
            or ([self.amqp.host] if self.uses_rabbitmq else [])
        )
        return cluster_nodes.own_first(addresses, self.decisions.stack_address, self.inputs.host.name)

    @property
    def wait_for(self) -> list[str]:
        """The `host:port` of the broker and of Redis, which services wait for when they start. A replicated
        server is left out, because one of its nodes may be down.
        """
        broker = [f"{host}:{self.amqp.port}" for host in self.brokers_for_clients]
        redis = [] if self.redis_nodes else [f"{self.redis_for_clients}:{self.redis.port}"]
        return (broker if len(broker) == 1 else []) + redis

    # Certificates.

    @property
    def certificate_names(self) -> list[str]:
        """The host names and addresses that this host's TLS certificate must cover; [] if the host needs no
        certificate, for example because it runs only clients.
        """
        decisions, host = self.decisions, self.inputs.host
        between_nodes = {"brokers"} if self.nodes_use_tls else set()
        needing = {"brokers", "backends", "dashboard"} if self.servers_speak_tls else between_nodes
        if not needing & set(self.host_groups):
            return []
        own = [host.name, host.address, decisions.stack_address, self.bind]
        # A client that fails over may still ask for the first broker's name, so each has the names of all.
        others = self.rabbitmq_on if host.name in self.rabbitmq_on else []
        return [*own, *decisions.stack_tls_names, *map(self.address_of, others)]
