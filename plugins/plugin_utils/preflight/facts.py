"""Makes Ansible's facts about a system from those of the module `probe`: gathering takes seconds."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.layout import LINUX
from .derivatives import base

# Ansible's fact `distribution` by the ID in os-release, where it is not just the capitalised ID.
DISTRIBUTIONS = {
    "rhel": "RedHat",
    "centos": "CentOS",
    "almalinux": "AlmaLinux",
    "ol": "OracleLinux",
    "macos": "MacOSX",
}
# Facts of the module `probe` that later plays use.
KEPT = (
    "os",
    "layout",
    "python",
    "container",
    "supervisor",
    "package_manager",
    "cpus",
    "host_name",
    "packages",
    "ports",
    "ahead",
)
# The `os_family` of a stack in containers, by which roles choose the paths in the official images.
CONTAINER = "Container"


def family(system: Mapping[str, Any]) -> str:
    """Ansible's `os_family` of a probed system, by which the roles choose the platform's variables."""
    if system["system"] == "Darwin":
        return "Darwin"
    related = {system["id"], *system["like"]}
    if related & {"debian", "ubuntu"}:
        return "Debian"
    return "RedHat" if related & {"rhel", "centos", "fedora"} else str(system["id"])


def host_facts(
    seen: Mapping[str, Any], verdict: Mapping[str, Any], engine: Mapping[str, Any] | None = None
) -> dict[str, Any]:
    """The facts for later plays, which gather none: some of Ansible's own, and `rabbitry`.

    With an `engine` (Docker's facts, for a stack in containers) they describe the containers, not the
    machine.
    """
    # The vendor's apt repositories are named after Debian's and Ubuntu's releases.
    system = base(seen["os"]) if family(seen["os"]) == "Debian" else seen["os"]
    facts = {
        "os_family": family(system),
        "system": str(system["system"]),
        "distribution": DISTRIBUTIONS.get(system["id"], str(system["id"]).capitalize()),
        "distribution_release": str(system.get("codename", "")),
        "distribution_major_version": str(system.get("version", "")).partition(".")[0],
    }
    own = {**{name: seen[name] for name in KEPT}, "sealed": seen["seal"] or {}}
    if engine:
        facts |= {"os_family": CONTAINER, "system": "Linux"}
        own |= {"layout": LINUX.facts(), "supervisor": "compose", "engine": engine}
    return {**facts, "rabbitry": {**own, **verdict}}
