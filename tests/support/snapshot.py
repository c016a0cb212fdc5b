"""Takes a picture of a test host (packages, accounts, files, units, ports, data) and compares two."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from tests.support.hosts import Host

Parts = dict[str, dict[str, object]]
FACTS = Path(__file__).parent / "lived_in" / "host_facts.py"

# Paths whose change says nothing about what was installed, each with its reason.
IGNORED = {
    "/proc|/sys|/dev|/run|/tmp": "not on a disk",
    "/etc/(hostname|hosts|resolv.conf|mtab)": "Docker's",
    "/etc/machine-id|/etc/(passwd|group|shadow|gshadow|subuid|subgid)-?": "compared as users and groups",
    "/etc/ld.so.cache|/var/cache/ldconfig/.*": "rebuilt by each package run",
    "/var/(cache|lib|log)/apt/.*|/var/log/(dpkg|alternatives|fontconfig).*": "the packager's diary",
    "/var/lib/dpkg/.*|/var/cache/debconf/.*": "compared as packages",
    "/var/log/journal/.*|/var/log/(btmp|wtmp|lastlog|faillog)": "the system's diary",
    "/var/lib/systemd/.*|/var/lib/dbus/machine-id|/var/lib/logrotate/.*": "written by systemd and timers",
    "/var/backups/(apt|dpkg|alternatives)[.].*": "daily backups by the timers of apt and dpkg",
    "/var/tmp/systemd-private-.*": "one for each start of a sandboxed unit",
    "/var/(lib|log)/postgresql/.*": "compared as rows",
    "/var/lib/gazette-tasks": "compared as messages",
    "/root/.cache": "the downloads that test hosts share",
    ".*/__pycache__": "made and remade by whoever imports",
}


@dataclass(frozen=True)
class Difference:
    """One thing that two snapshots disagree on; None stands for its absence."""

    part: str
    name: str
    before: object
    after: object

    def __str__(self) -> str:
        if self.before is None:
            return f"{self.part}: + {self.name} ({self.after})"
        if self.after is None:
            return f"{self.part}: - {self.name}"
        return f"{self.part}: ~ {self.name}: {self.before} -> {self.after}"


@dataclass(frozen=True)
class Snapshot:
    """What one host had at one moment; `parts` maps packages, users, ... to name -> what identifies it."""

    parts: Parts

    @classmethod
    def of(cls, host: Host, *ignore: str, like: Snapshot | None = None) -> Snapshot:
        """Look at `host`, without the paths `ignore` (`*` is any name); with `like`, only at its files."""
        own = (re.escape(path).replace(r"\*", "[^/]+") for path in ignore)
        skip = "|".join(f"(?:{path})(?:/.*)?$" for path in (*IGNORED, *own))
        source = FACTS.read_text()
        paths, packages = (list(like.parts["files"]), like.parts["packages"]) if like else ([], {})
        return cls(host.script(f"{source}\nreport({skip!r}, {paths!r}, {packages!r})", seconds=120))

    def differences(self, later: Snapshot, *parts: str) -> Iterator[Difference]:
        """Give what differs in `parts`, or in all of them."""
        for part in parts or (part for part in self.parts if part != "borrowed"):
            before, after = self.parts[part], later.parts[part]
            for name in sorted(before.keys() | after.keys()):
                if before.get(name) != after.get(name):
                    yield Difference(part, name, before.get(name), after.get(name))

    def changes_to(self, later: Snapshot, *parts: str) -> list[str]:
        """List what differs, one line each: "files: + /etc/x", "users: - y", "packages: ~ z: old -> new"."""
        return [str(one) for one in self.differences(later, *parts)]


def ports_of(snapshot: Snapshot) -> set[int]:
    """Return the numbers of the TCP ports that something listens on."""
    return {int(name.rsplit(":", 1)[1]) for name in snapshot.parts["ports"] if name.startswith("tcp")}
