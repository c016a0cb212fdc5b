"""Checks whether a host's RabbitMQ release is supported, and opens the existing data."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ...module_utils.facts.preflight.answer import NO_PACKAGE, Cookie, HostFacts
from ...module_utils.packages import pins
from ...module_utils.packages.upgrades import ROLES
from ...module_utils.rabbitmq.erlang_cookie import refusal
from ...module_utils.rabbitmq.upgrades import upgrade_refusal
from ...module_utils.version import numbers
from ..derivatives import base_distribution
from ..fault import Fault
from ..supported import REFUSED, support

SERVER = "rabbitmq-server"
REBUILD = (
    "./inv rebuild   # exports the definitions, waits for empty queues, moves the old data aside, "
    "reinstalls and imports"
)
# For a broker whose old package is gone, so that nothing can export its definitions.
REBUILD_WITHOUT_EXPORT = (
    "./inv rebuild --without-export   # or --definitions FILE with an earlier export (.state/*/backup); "
    "what the inventory does not declare is lost, and messages stay in the old data"
)
# RabbitMQ in each distribution, for hosts without package lists: (id, version) -> RabbitMQ.
DISTRIBUTED = {("debian", "12"): "3.10.8", ("debian", "13"): "4.0.5", ("ubuntu", "24.04"): "3.12.1"}


def system_release(seen: HostFacts) -> str:
    """The RabbitMQ that a host has, or would get from its system; "" if that is not known."""
    package, system = seen["packages"].get(SERVER, NO_PACKAGE), base_distribution(seen["os"])
    distributed = DISTRIBUTED.get((system["id"], system["version"]), "")
    return package["installed"] or package["candidate"] or distributed


def judge_cookie(seen: Cookie | None, cookie: str, host: str) -> list[Fault]:
    """Return a fault if the RabbitMQ node's data belongs to a cluster with another Erlang cookie; an empty
    `cookie` skips the check.
    """
    refused = refusal(seen, cookie, host) if cookie and seen else None
    return [Fault(*refused)] if refused else []


def judge_broker(
    seen: HostFacts, host: str, vendor_version: str, rebuilds: bool = False, upgrades: bool = False
) -> Iterator[Fault]:
    """Yield faults if the RabbitMQ release that a host has or would get is too old, or does not fit its data.

    `vendor_version` is the release from RabbitMQ's vendor, "" for the distribution's packages. With
    `rebuilds` or `upgrades` the release in the package sources is checked, not the installed one; with
    `rebuilds` it need not open the old data.
    """
    if not vendor_version and seen["vendor"]:
        have = seen["recorded"].get("rabbitmq-server", "")
        yield Fault(
            f"host {host} has RabbitMQ {have} from the vendor's packages: "
            "changing to the distribution's would be a downgrade, which RabbitMQ does not support",
            "write `stack_rabbitmq_source: vendor`   # or ./inv destroy, which exports the definitions",
        )
        return
    package = seen["packages"].get(SERVER, NO_PACKAGE)
    installed, candidate = package["installed"], package["candidate"]
    version = vendor_version or system_release(seen)
    if (rebuilds or upgrades) and release(newer_packages(seen, vendor_version)):
        version = candidate
    row = support("RabbitMQ", version)
    if row["state"] == REFUSED:
        what = f"host {host} has or would install RabbitMQ {version}, which is not supported"
        hint = "write `stack_rabbitmq_source: vendor` and `stack_rabbitmq_vendor_url`"
        yield Fault(f"{what}: {row['note']}", hint)
        return
    before = seen["recorded"].get(SERVER, "")
    # What the sources only offer is no fault: apt keeps it back, and `status` names it.
    if not rebuilds and seen["data"].get("rabbitmq") and (refused := upgrade_refusal(before, version)):
        is_same_release = numbers(installed) == numbers(before)
        yield Fault(f"host {host}: {refused}", REBUILD if is_same_release else REBUILD_WITHOUT_EXPORT)


def newer_packages(seen: HostFacts, vendor_version: str) -> list[dict[str, str]]:
    """Return the installed packages of which the host's package sources offer another version, each as {role,
    pin: `name=version`, before: installed version}. RabbitMQ is left out if `vendor_version` fixes it.

    The role installs the vendor's release that the inventory pins.
    """
    packages = seen["packages"]
    return [
        {"role": ROLES[name], "pin": f"{name}={package['candidate']}", "before": package["installed"]}
        for name, package in packages.items()
        if package["installed"] and package["candidate"] and package["candidate"] != package["installed"]
        if not (vendor_version and ROLES[name] == "rabbitmq")
    ]


def release(moves: Iterable[Mapping[str, str]]) -> str:
    """Return the RabbitMQ version in a result of `newer_packages`; "" when RabbitMQ is not among them."""
    return next(
        (version for name, version in (pins.split(move["pin"]) for move in moves) if name == SERVER), ""
    )


def broker_upgrade(seen: HostFacts, after: str) -> str:
    """Return the text `OLD -> NEW` if installing the version `after` upgrades a RabbitMQ that has data on the
    probed host; else "".

    `after` is "" when the installed release stays.
    """
    installed = seen["packages"].get(SERVER, NO_PACKAGE)["installed"]
    if not installed or not after or not seen["data"].get("rabbitmq"):
        return ""
    return "" if pins.matches(installed, after) else f"{installed} -> {after}"
