"""Checks between the hosts of a stack: network access, equal clocks, and one RabbitMQ release."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.facts.preflight.answer import NO_PACKAGE, PackageVersions, UnreachablePeer
from ...module_utils.facts.preflight.request import Peer
from ...module_utils.stack.groups import APPLICATION_GROUPS
from ..fault import Fault
from ..schema.ports import AMQP, DISTRIBUTION, EPMD, REDIS
from ..schema.stack_types import StackVariables
from ..server_settings import is_loopback
from .encryption import client_port

SERVERS = {"brokers": "RabbitMQ", "backends": "Redis"}


def check_reach(bind: str, host: str, groups: Mapping[str, Sequence[str]]) -> Iterator[Fault]:
    """A fault when a server on `host` listens on loopback only, but other hosts need it."""
    peers = [each for each in groups.get("brokers", ()) if each != host]
    served = [name for group, name in SERVERS.items() if host in groups.get(group, ())]
    others = dict.fromkeys(
        each for group in APPLICATION_GROUPS for each in groups.get(group, ()) if each != host
    )
    if not served or not is_loopback(bind):
        return
    if "RabbitMQ" in served and peers:
        out_of_reach = f"{', '.join(peers)} cannot form a cluster with it"
    elif others:
        out_of_reach = f"{', '.join(others)} cannot reach {' and '.join(served)} there"
    else:
        return
    message = f"`stack_bind` is `{bind}` on host {host}: {out_of_reach}"
    yield Fault(message, "remove `stack_bind` from your group_vars: the servers then listen where needed")


Groups = Mapping[str, Sequence[str]]

# Seconds by which the clocks of two hosts may differ.
MOST_CLOCK_DIFFERENCE = 2.0


def peers(host: str, groups: Groups, addresses: Mapping[str, str], stack: StackVariables) -> list[Peer]:
    """The ports on other hosts that `host` must be able to connect to.

    `addresses` are {host: address}; `stack` are the valid `stack_*` variables. Brokers connect to each other,
    clients to every broker and backend. A port with an invalid number has its default.
    """
    wanted: dict[str, list[int]] = {}
    is_client = any(host in groups.get(group, ()) for group in APPLICATION_GROUPS)
    for other in groups.get("brokers", ()):
        if host in groups.get("brokers", ()):
            wanted.setdefault(other, []).extend((EPMD.number, DISTRIBUTION.number))
        if is_client:
            wanted.setdefault(other, []).append(client_port(stack, AMQP.variable) or AMQP.number)
    for other in groups.get("backends", ()) if is_client else ():
        wanted.setdefault(other, []).append(client_port(stack, REDIS.variable) or REDIS.number)
    return [
        {"name": name, "address": addresses[name], "ports": sorted(set(numbers))}
        for name, numbers in sorted(wanted.items())
        if name != host and name in addresses
    ]


def judge_peers(seen: Sequence[UnreachablePeer], host: str) -> Iterator[Fault]:
    """Yield a fault for each other host or port that `host` could not reach when the module `probe` tried."""
    for peer in seen:
        name, address = peer["name"], peer["address"]
        if peer["error"]:
            message = f"host {host} cannot resolve `{address}`, the address of host {name}: {peer['error']}"
            hint = f"getent hosts {address}   # on {host}"
            yield Fault(message, f"{hint}; or give {name} a `stack_address` that it can resolve")
        for port, why in peer["closed"].items():
            message = f"host {host} cannot connect to port {port} of {name} (`{address}`): {why}"
            hint = f"nc -vz {address} {port}   # on {host}; is there a firewall between them?"
            yield Fault(message, hint)


def judge_brokers(brokers: Sequence[str], host: str) -> list[str]:
    """Return a note if the cluster has an even number of brokers, since one more would survive more failures.
    Only the first broker's host gets the note.
    """
    number = len(brokers)
    if number < 2 or number % 2 or host != brokers[0]:
        return []
    lost = (number - 1) // 2
    return [
        f"a cluster of {number} brokers survives the loss of {lost or 'none'}, the same as a cluster of "
        f"{number - 1}: {number + 1} brokers would survive the loss of {number // 2}"
    ]


def warn_of_shared_pings(addresses: Mapping[str, str]) -> list[dict[str, str]]:
    """Return a warning for each `stack_watch_ping` URL that several hosts call, since one host's calls hide
    the failure of another; `addresses` are {host: URL}.
    """
    callers: dict[str, list[str]] = {}
    for host, address in sorted(addresses.items()):
        callers.setdefault(address, []).append(host)
    return [
        {
            "message": f"{', '.join(hosts)} have the same `stack_watch_ping`: while one of them calls it, "
            "a failure of the others is not noticed",
            "hint": 'write `stack_watch_ping: "https://hc-ping.com/KEY/{{ inventory_hostname }}?create=1"`',
        }
        for address, hosts in callers.items()
        if address and len(hosts) > 1
    ]


def clock_ahead(told: float, began: float) -> list[float]:
    """The least and the most seconds by which a host's clock is ahead of this one, if the host has `told` its
    time in a call that `began` at that time here and has just ended.
    """
    return [told - time.time(), told - began]


def judge_clocks(offsets: Mapping[str, tuple[float, float]]) -> Iterator[Fault]:
    """Yield a fault for each host whose clock differs from that of most hosts. `offsets` is {host: (least,
    most) seconds that its clock is ahead}.

    The offsets are measured against the controller's clock.
    """
    if len(offsets) < 2:
        return

    def count_agreeing(at: float) -> int:
        return sum(least <= at <= most for least, most in offsets.values())

    # A busy host answers slowly, which makes its range wide; so look for the offset that fits most hosts.
    bounds = {bound for both in offsets.values() for bound in both}
    common = max(bounds, key=lambda at: (count_agreeing(at), -abs(at)))
    for host, (least, most) in sorted(offsets.items()):
        late, early = common - most, least - common
        if max(late, early) > MOST_CLOCK_DIFFERENCE:
            side = "behind" if late > early else "ahead of"
            message = f"the clock of host {host} is {max(late, early):.0f} s {side} the others"
            yield Fault(message, f"timedatectl set-ntp true   # on {host}")


def release(packages: Mapping[str, PackageVersions], rebuilds: bool = False) -> str:
    """Return the RabbitMQ version that a host has, or else would install, from its probed `packages`; "" if
    unknown. With `rebuilds`, when the broker is installed anew, the available version comes first.

    In a rebuild every host moves to the available version, and some may have done so in an interrupted run.
    """
    package = packages.get("rabbitmq-server", NO_PACKAGE)
    installed, candidate = package["installed"], package["candidate"]
    return candidate or installed if rebuilds else installed or candidate


def judge_releases(releases: Mapping[str, str]) -> list[Fault]:
    """A fault when brokers have different releases; `releases` are {host: release}, "" for an unknown one."""
    known_releases = {host: release for host, release in releases.items() if release}
    if len({upstream(one) for one in known_releases.values()}) < 2:
        return []
    listed = ", ".join(f"{release} on {host}" for host, release in sorted(known_releases.items()))
    message = f"the brokers have different releases of RabbitMQ: {listed}"
    hint = "./inv up --upgrade   # all get the newest one; or write `stack_rabbitmq_source: vendor`"
    return [Fault(message, hint)]


def upstream(release: str) -> str:
    """The upstream part of a package's version, without the epoch and the distribution's revision."""
    return release.partition(":")[2].partition("-")[0] if ":" in release else release.partition("-")[0]
