"""Checks a host's operating system and package sources against the table of supported releases."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...module_utils.facts.preflight.answer import NO_PACKAGE, HostFacts
from ...module_utils.host.machine import System
from ..derivatives import SYSTEMS, base_distribution
from ..fault import Fault
from ..stack.rabbitmq_vendor import ERLANG_OF_DISTRIBUTION
from ..supported import EXPECTED, REFUSED, TABLE, TESTED, UNKNOWN, support

# The names of the processor for which the vendor builds Erlang.
AMD64 = ("x86_64", "amd64")
# The version with which the table's first row of each system begins.
OLDER = "0"
# The name of a server in the table, by its package.
SERVERS = {"rabbitmq-server": "RabbitMQ", "redis-server": "Redis", "valkey-server": "Valkey"}


def judge_system(seen: HostFacts, host: str) -> tuple[list[Fault], list[str]]:
    """Check the probed host's operating system, and return (faults, notes): a fault if it is not supported, a
    note if it is untested or runs in WSL.
    """
    faults, notes = _judge_release(seen, host)
    if seen["os"].get("wsl"):
        notes.append(
            f"host {host} runs in WSL, which shuts down soon after its last terminal is closed: "
            "workers, beat, the watcher and daily backups run only while one is open"
        )
    return faults, notes


def _judge_release(seen: HostFacts, host: str) -> tuple[list[Fault], list[str]]:
    system = base_distribution(seen["os"])
    name = SYSTEMS.get(system["id"], "")
    has = f"host {host} has {system['name'] or system['system']}"
    if is_derived := system["id"] != seen["os"]["id"]:
        has += f" (like {name} {system['version']}".rstrip() + ")"
    row = support(name, system["version"]) if name else {"state": REFUSED, "note": ""}
    if row["state"] == TESTED and not is_derived:
        return [], []
    if row["state"] in (TESTED, EXPECTED):
        return [], [f"{has}, on which the stack is expected to work but has not been tested"]
    if row["state"] != REFUSED:
        return [], [f"{has}, an unknown release: the stack may not work on it"]
    why = f" ({row['note']})" if row["note"] else ""
    message = f"{has}, which is not supported{why}: {', '.join(oldest_supported_systems())} or newer are"
    if row.get("from") == OLDER and seen["seal"]:
        # The stack was set up when the system was still supported.
        return [], [
            f"{message}\nhint: upgrade that system; docs/reference/supported-releases.md lists the "
            "supported releases"
        ]
    return [Fault(message, "sw_vers" if name == "macOS" else "cat /etc/os-release")], []


def unknown_servers(seen: HostFacts, host: str, groups: Sequence[str], vendor_version: str) -> list[str]:
    """Return a note for each RabbitMQ, Redis or Valkey on the host, installed or to be installed, that is
    newer than every release that Rabbitry knows.
    """
    packages = seen["packages"]
    has_valkey = packages.get("valkey-server", NO_PACKAGE)["installed"]
    used = {"brokers": "rabbitmq-server", "backends": "valkey-server" if has_valkey else "redis-server"}
    notes = []
    for package in (used[group] for group in used if group in groups):
        versions, pinned = (
            packages.get(package, NO_PACKAGE),
            vendor_version if package == used["brokers"] else "",
        )
        version = pinned or versions["installed"] or versions["candidate"] or ""
        if support(SERVERS[package], version)["state"] == UNKNOWN:
            what = f"host {host} has or will install {SERVERS[package]} {version}"
            notes.append(f"{what}, an unknown release: the stack may not work with it")
    return notes


def oldest_supported_systems() -> list[str]:
    """The oldest supported release of each system."""
    return [
        f"{name} {next(row['from'] for row in TABLE['releases'][name] if row['state'] != REFUSED)}"
        for name in dict.fromkeys(SYSTEMS.values())
    ]


def judge_sources(seen: HostFacts, host: str, groups: tuple[str, ...], vendor: bool) -> Iterator[Fault]:
    """Faults for RabbitMQ and Redis that cannot be installed on the host, or only in an unsupported release.

    With `vendor` RabbitMQ and Erlang come from the vendor's repositories.
    """
    packages = seen["packages"]
    if "monitoring" in groups and seen["package_manager"] != "apt":
        yield Fault(
            f"host {host} is in the group `monitoring`: only Debian's and Ubuntu's packages have Prometheus",
            "write a host with Debian into `monitoring`, or leave that group out",
        )
    if "brokers" in groups and not packages.get("rabbitmq-server", NO_PACKAGE)["installed"]:
        yield from judge_broker_source(base_distribution(seen["os"]), host, vendor)
    redis = packages.get("redis-server", NO_PACKAGE)
    version = redis["installed"] or redis["candidate"] or ""
    row = support("Redis", version)
    if "backends" in groups and row["state"] == REFUSED:
        what = f"host {host} has Redis {version} in its package sources"
        yield Fault(f"{what}, which is not supported: {row['note']}", "apt-cache policy redis-server")


def judge_valkey(seen: HostFacts, host: str, groups: Sequence[str], package: str) -> list[Fault]:
    """Return a fault for a switch between Redis and Valkey on a host, since neither reads the other's data,
    or when the host's package sources lack Valkey.
    """
    if "backends" not in groups or seen["package_manager"] != "apt":
        return []
    wanted, other = ("valkey-server", "redis-server") if package else ("redis-server", "valkey-server")
    if other in seen["recorded"] and wanted not in seen["recorded"]:
        message = f"host {host} has the package {other}, whose data {wanted} cannot read"
        return [Fault(message, "./inv destroy   # then ./inv up; or leave `stack_redis_package` as it was")]
    versions = {name: any(seen["packages"].get(name, NO_PACKAGE).values()) for name in (wanted, other)}
    if package and versions[other] and not versions[wanted]:
        message = f"the package sources of host {host} have no {wanted}, which `stack_redis_package` names"
        return [Fault(message, f"apt-cache policy {wanted}")]
    return []


def judge_broker_source(system: System, host: str, vendor: bool) -> Iterator[Fault]:
    """A fault when the chosen package source has no RabbitMQ or Erlang for the host."""
    processor = system["architecture"] or AMD64[0]
    vendors_only = SYSTEMS.get(system["id"]) == "RHEL"
    takes_erlang = (vendor or vendors_only) and system["codename"] not in ERLANG_OF_DISTRIBUTION
    if takes_erlang and processor not in AMD64:
        message = f"RabbitMQ's vendor has Erlang for x86_64 only, and host {host} is {processor}"
        way = "write `stack_rabbitmq_source: distribution`"
        yield Fault(
            message, "cat /etc/os-release   # this system has no RabbitMQ package" if vendors_only else way
        )
    elif vendors_only and not vendor:
        message = f"host {host} has {system['name']}, and neither its repositories nor EPEL have RabbitMQ"
        yield Fault(message, "write `stack_rabbitmq_source: vendor` and `stack_rabbitmq_vendor_url`")
