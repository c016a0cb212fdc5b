"""Makes Ansible's facts about a system from those of the module `probe`: gathering takes seconds."""

from __future__ import annotations

from typing import Final, NotRequired, TypedDict

from ...module_utils.containers.engine import Engine
from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.host.layout import LINUX
from ...module_utils.host.machine import System
from ..derivatives import base_distribution
from .broker import system_release

# Ansible's fact `distribution` by the ID in os-release, where it is not just the capitalised ID.
DISTRIBUTIONS = {
    "rhel": "RedHat",
    "centos": "CentOS",
    "almalinux": "AlmaLinux",
    "ol": "OracleLinux",
    "macos": "MacOSX",
}
# Facts of the module `probe` that later plays use.
KEPT: Final = ("layout", "python", "supervisor", "packages", "network", "permits_deprecated", "ahead")
# The `os_family` of a stack in containers, by which roles choose the paths in the official images.
CONTAINER = "Container"


class Work(TypedDict):
    """What a run has to do on a host; playbooks read it in the fact `rabbitry`."""

    stale: bool
    why: list[str]
    digest: str
    drifting: list[str]
    roles: list[str]
    only_objects: bool
    """Whether nothing but the objects that are declared in RabbitMQ has changed."""
    departed: list[str]
    left_alone: list[str]
    kept_redis_users: str
    undeclared: list[str]
    revokes: bool
    """Whether the run may leave logins in the host's RabbitMQ that are no longer declared."""
    in_turn: bool
    member: bool
    newer: list[dict[str, str]]
    hop: str
    kept: NotRequired[list[str]]
    replaced: NotRequired[list[str]]
    """The labels of the applications whose running releases are kept, and of those that get the source."""


def family(system: System) -> str:
    """Ansible's `os_family` of a probed system, by which the roles choose the platform's variables."""
    if system["system"] == "Darwin":
        return "Darwin"
    related = {system["id"], *system["like"]}
    if related & {"debian", "ubuntu"}:
        return "Debian"
    return "RedHat" if related & {"rhel", "centos", "fedora"} else str(system["id"])


def host_facts(seen: HostFacts, verdict: Work | None, engine: Engine | None = None) -> dict[str, object]:
    """Build the Ansible facts that later plays use instead of gathering: some standard ones, and `rabbitry`.
    `seen` is the probe's result, `verdict` the work decided for the host, and `engine` Docker's facts.

    With an `engine` (Docker's facts, for a stack in containers) they describe the containers, not the
    machine.
    """
    # The vendor's apt repositories are named after Debian's and Ubuntu's releases.
    system = base_distribution(seen["os"]) if family(seen["os"]) == "Debian" else seen["os"]
    facts = {
        "os_family": family(system),
        "system": str(system["system"]),
        "distribution": DISTRIBUTIONS.get(system["id"], str(system["id"]).capitalize()),
        "distribution_release": str(system["codename"]),
        "distribution_major_version": str(system["version"]).partition(".")[0],
    }
    own: dict[str, object] = {**{name: seen[name] for name in KEPT}, "sealed": seen["seal"] or {}}
    own["broker_release"] = system_release(seen)
    own["primary_groups"] = {
        label: app["account"]["group"] for label, app in seen["applications"].items() if "account" in app
    }
    if engine:
        facts |= {"os_family": CONTAINER, "system": "Linux"}
        own |= {"layout": LINUX.facts(), "supervisor": "compose", "engine": engine}
    return {**facts, "rabbitry": {**own, **(verdict or {})}}
