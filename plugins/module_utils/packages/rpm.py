"""Reads the installed packages of this host from rpm."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from pathlib import Path

from ..host import programs
from .base_manager import Manager
from .errors import tail

# rpm's database; changes of its files show that packages were changed.
DATABASES = (Path("/usr/lib/sysimage/rpm"), Path("/var/lib/rpm"))
LINE = "%{NAME}\\t%{EPOCHNUM}:%{VERSION}-%{RELEASE}\\n"
_NEEDED = re.compile(r"^\s*(\S.*?) is needed by \(installed\) (\S+)", re.MULTILINE)
_read: dict[str, dict[str, str]] = {}


def rpm(*arguments: str) -> tuple[bool, str]:
    """Run rpm; returns (whether it succeeded, its output and errors)."""
    environment = {**programs.environment(), "LC_ALL": "C.UTF-8"}
    done = programs.run(["rpm", *arguments], env=environment)
    return done.returncode == 0, done.stdout + done.stderr


class Rpm(Manager):
    """The packages in rpm's database."""

    def installed(self) -> dict[str, str]:
        """{name: version} of the installed packages, with the epoch if any; read again only after changes."""
        stamp = _stamp()
        if stamp not in _read:
            done, said = rpm("-qa", "--qf", LINE)
            pairs = (line.partition("\t") for line in said.splitlines() if "\t" in line)
            _read.clear()
            _read[stamp] = {name: version.removeprefix("0:") for name, _, version in pairs} if done else {}
        return _read[stamp]

    def provided(self, names: Collection[str]) -> set[str]:
        return {name for name in names if rpm("-q", "--whatprovides", name)[0]}

    def owned_paths(self, name: str) -> set[str]:
        done, said = rpm("-ql", name)
        return {line for line in said.splitlines() if line.startswith("/")} if done else set()

    def configuration(self, name: str) -> list[Path]:
        """Configuration files of the installed package."""
        done, said = rpm("-qc", name)
        return [Path(line) for line in said.splitlines() if line.startswith("/")] if done else []

    def scripts(self, name: str) -> str:
        done, said = rpm("-q", "--scripts", name)
        return said if done else ""

    def needed_by_others(self, names: Sequence[str]) -> dict[str, str]:
        needed: dict[str, str] = {}
        while rest := [name for name in names if name not in needed]:
            done, said = rpm("-e", "--test", *rest)
            more = {
                name: f"`{_name(by)}` needs it"
                for capability, by in _NEEDED.findall(said)
                for name in _providers(capability, rest)
            }
            if done or not more:
                reason = next(iter(tail(said, 1)), "it refuses the removal").strip()
                return needed if done else needed | dict.fromkeys(rest, f"rpm: {reason}")
            needed |= more
        return needed


def _stamp() -> str:
    paths = [path for root in DATABASES if root.is_dir() for path in sorted(root.iterdir()) if path.is_file()]
    return " ".join(f"{path.name}:{path.stat().st_mtime_ns}:{path.stat().st_size}" for path in paths)


def _providers(capability: str, among: Sequence[str]) -> list[str]:
    """The packages of `among` that provide an rpm capability, such as `bar >= 2` or `bar(x86-64)`."""
    done, said = rpm("-q", "--whatprovides", "--qf", "%{NAME}\\n", capability.split(" ")[0])
    return [name for name in said.split() if name in among] if done else []


def _name(package: str) -> str:
    """The name in a full package name: `foo-bar` of `foo-bar-1.0-2.noarch`."""
    return package.rsplit("-", 2)[0]
