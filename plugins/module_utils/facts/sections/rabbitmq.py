"""The types of the evidence about RabbitMQ beyond its figures: logins, objects, and the files of its node."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...stack.broker_figures import BrokerAnswer

# A list as RabbitMQ's management API returns it.
ApiList = Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Login:
    """The result of a login by AMQP. `code` is 0 for success, -1 without an answer, else AMQP's error."""

    username: str
    vhost: str
    code: int = 0
    text: str = ""


@dataclass(frozen=True)
class Resolution:
    """The addresses of the host name in a RabbitMQ node's name; `here` is whether one is this machine's."""

    host: str
    addresses: Sequence[str]
    error: str
    here: bool


@dataclass(frozen=True)
class Cookie:
    """The file of the Erlang cookie; `running` is whether the node uses it, None if it does not answer."""

    path: str
    there: bool = False
    mode: str = ""
    user: str = ""
    running: bool | None = None


@dataclass(frozen=True)
class NodeFiles:
    """What the files of a RabbitMQ node say; empty in a container and for a managed broker."""

    name: str = ""
    resolves: Resolution | None = None
    cookie: Cookie | None = None
    data: Mapping[str, float] = field(default_factory=dict)
    """{name of a node with data on this host: seconds since 1970 of its oldest file}."""
    settings: Mapping[str, str] = field(default_factory=dict)
    """Of rabbitmq.conf, without those that may be passwords."""
    plugins: Sequence[str] | None = None
    """None without the file enabled_plugins."""


@dataclass(frozen=True)
class VhostObjects:
    """The queues, policies and bindings of one virtual host, as the management API lists them."""

    queues: ApiList
    policies: ApiList
    bindings: ApiList

    @classmethod
    def ask(cls, get: Callable[[str], Any], vhost: str) -> VhostObjects:
        """Read the objects of the quoted `vhost`; `get` requests a path below /api."""
        # Statistics are seconds old; without them the list names the policy that applies now.
        return cls(
            get(f"queues/{vhost}?disable_stats=true"), get(f"policies/{vhost}"), get(f"bindings/{vhost}")
        )


@dataclass
class BrokerDetails(BrokerAnswer):
    """What only `doctor` collects of RabbitMQ. Its queues include those for countdowns and of other virtual
    hosts. If the administrator's requests fail, only the `fault` and the first three fields are filled in.
    """

    node: NodeFiles = field(default_factory=NodeFiles)
    login: Mapping[str, Login] = field(default_factory=dict)
    """By application, as `objects` is."""
    objects: Mapping[str, VhostObjects] = field(default_factory=dict)
    users: ApiList = ()
    vhosts: ApiList = ()
    permissions: ApiList = ()
    connections: ApiList = ()


@dataclass(frozen=True)
class Dropped:
    """Messages of a queue that RabbitMQ could not recover when it started at `time`."""

    queue: str
    vhost: str
    count: int
    time: float
