"""The directories of a host, from the facts of our module `probe`, from Ansible's facts, or a default."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils.host import layout
from ..schema.value_types import Directory

# The default group of macOS users; Ansible's facts have only its number.
STAFF = {"20": "staff"}
# The default mode of a directory that an application writes to.
MODE = "0750"


def host_layout(facts: Mapping[str, Any] | None, local: bool = False) -> dict[str, str]:
    """Return the directories and the account that Rabbitry uses on a host with these facts: {system, home,
    configuration, state, logs, user, prefix, …}.

    Without facts a `local` host has the layout of this machine, and any other host that of Linux.
    """
    facts = facts or {}
    probed = facts.get("rabbitry", {}).get("layout")
    if probed:
        return dict(probed)
    if facts.get("os_family") == "Darwin":
        number = str(facts.get("user_gid", ""))
        macos = layout.darwin(
            layout.PREFIXES.get(str(facts.get("architecture")), layout.PREFIXES["arm64"]),
            str(facts.get("user_id", "")),
            STAFF.get(number, number),
            str(facts.get("user_dir", "")),
        )
        return macos.facts()
    return (layout.HERE if local and not facts.get("os_family") else layout.LINUX).facts()


def own_directories(
    directories: Iterable[str | Directory], user: str, group: str
) -> list[dict[str, str | bool]]:
    """Return arguments of the module `place` for the directories that an application writes to.

    `directories` are paths or `{path, mode}`. An existing directory keeps its owner.
    """
    entries: list[Directory] = [
        {"path": directory} if isinstance(directory, str) else directory for directory in directories
    ]
    return [
        {
            "path": str(entry["path"]),
            "mode": str(entry.get("mode", MODE)).rjust(4, "0"),
            "user": user,
            "group": group,
            "take_over": False,
        }
        for entry in entries
    ]
