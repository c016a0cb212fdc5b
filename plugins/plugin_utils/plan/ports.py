"""Where the ports without a login listen, and which of them get one: `stack_ports`."""

from __future__ import annotations

from dataclasses import dataclass

from .host_roles import watcher_address
from .servers import EVERYWHERE, LOOPBACK, Servers


@dataclass(frozen=True, kw_only=True)
class Ports:
    """The role variables that protect ports which by default need no login, such as those for metrics: the
    address that each listens on, or whether it asks for a login.
    """

    rabbitmq_distribution_bind: str
    rabbitmq_metrics_bind: str
    rabbitmq_anonymous_login: bool
    flower_metrics_login: bool
    watch_bind: str


def ports(servers: Servers) -> Ports:
    has_peers = servers.is_contained or servers.is_clustered
    is_guarded = servers.decisions.stack_ports != "open"
    bind = _bind(servers, is_guarded=is_guarded)
    return Ports(
        rabbitmq_distribution_bind=bind if has_peers else LOOPBACK,
        rabbitmq_metrics_bind="" if bind == servers.server_bind else bind,
        rabbitmq_anonymous_login=not is_guarded,
        flower_metrics_login=is_guarded,
        watch_bind=LOOPBACK if watcher_address(servers) == LOOPBACK else bind,
    )


def _bind(servers: Servers, *, is_guarded: bool) -> str:
    """Return the address on which ports without a login listen. With several hosts that is `stack_address`,
    unless `stack_bind` names another one, or all addresses for ports that are not guarded.
    """
    asked = servers.decisions.stack_bind
    is_limited = asked == EVERYWHERE and is_guarded and servers.inputs.host.has_address
    if len(servers.hosts) > 1 and (is_limited or not asked):
        return servers.decisions.stack_address
    return servers.service_bind
