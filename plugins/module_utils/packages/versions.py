"""Installed and available versions of packages, read from the package managers' own files in milliseconds."""

from __future__ import annotations

import mmap
import re
import subprocess
from pathlib import Path

from ..host import programs
from ..host.layout import HERE, is_darwin
from . import series_pins
from .brew import Cellar
from .dpkg import Dpkg
from .rpm import Rpm

FORMULAE = {"rabbitmq-server": "rabbitmq", "redis-server": "redis", "erlang-base": "erlang"}
# Formulae that conflict with one of these.
CONFLICTING = ("valkey",)
LISTS = "var/lib/apt/lists"
# Packages for which `upgrades` tells the version that apt would install next.
WATCHED = ("rabbitmq-server", "erlang-base")
# (package, version that apt would install) in the output of `apt-cache policy`.
CANDIDATE = re.compile(r"^(\S+):\n(?: .*\n)*?  Candidate: (\d\S*)$", re.MULTILINE)


def manager(root: Path) -> str:
    """The host's package manager: "apt", "dnf", "brew" on a Mac, or "" when none is known."""
    if is_darwin():
        return "brew"
    managers = {
        "usr/bin/apt-get": "apt",
        "usr/bin/dnf": "dnf",
    }
    return next((name for path, name in managers.items() if (root / path).exists()), "")


def versions(root: Path, names: list[str]) -> dict[str, dict[str, str]]:
    """The installed and the installable version of each named package, as {name: {installed, candidate}}. A
    version is "" when there is none or it is unknown.

    An installed package has a candidate only if it is RabbitMQ or its Erlang and has an upgrade. Compressed
    package lists are not read, since unpacking them takes too long. On a Mac the names stand for the formulae
    of the same software, without candidates: brew would take seconds.
    """
    if is_darwin():
        kegs = Cellar(Path(HERE.prefix)).versions()
        return {
            name: {"installed": kegs.get(FORMULAE.get(name, name), ""), "candidate": ""}
            for name in (*names, *CONFLICTING)
        }
    # There are no candidates from dnf either.
    installed = (Rpm() if manager(root) == "dnf" else Dpkg(root=root)).installed()
    missing = [name for name in names if name not in installed]
    available = candidates(root, missing) | upgrades(root, installed)
    # The pins follow this version, which need not be the highest if an administrator has pinned a source.
    if contested := [name for name in WATCHED if name in missing and len(_listed(root, name)) > 1]:
        available |= preferred(contested)
    return {
        name: {"installed": installed.get(name, ""), "candidate": available.get(name, "")} for name in names
    }


def upgrades(root: Path, installed: dict[str, str]) -> dict[str, str]:
    """The versions to which apt would upgrade the `installed` RabbitMQ and its Erlang, as {package: version};
    {} unless apt has a newer RabbitMQ.

    The package lists show quickly whether there is one. Which version is preferred only apt-cache knows.
    """
    name = WATCHED[0]
    if name not in installed or manager(root) != "apt":
        return {}
    best = candidates(root, [name]).get(name, "")
    if version_sort_key(best)[:4] <= version_sort_key(installed[name])[:4]:
        return {}
    return preferred([package for package in WATCHED if package in installed])


def preferred(names: list[str], *, with_series_pins: bool = False) -> dict[str, str]:
    """{name: version} that apt would install, by `apt-cache policy`; {} without apt."""
    try:
        with series_pins.lifted(not with_series_pins) as options:
            said = programs.run(["apt-cache", *options, "policy", *names], 20, env=programs.SYSTEM).stdout
    except (OSError, subprocess.SubprocessError):
        return {}
    return dict(CANDIDATE.findall(said))


def candidates(root: Path, names: list[str]) -> dict[str, str]:
    """The highest version of each named package in apt's uncompressed package lists, as {name: version}."""
    return {name: max(found, key=version_sort_key) for name in names if (found := _listed(root, name))}


def _listed(root: Path, name: str) -> set[str]:
    lists = (root / LISTS).glob("*_Packages")
    return {field(stanza, "Version") for path in lists for stanza in stanzas(path, name)}


def stanzas(path: Path, name: str) -> list[str]:
    """A package's paragraphs in a control file; none when the file is missing or empty."""
    try:
        with path.open("rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as text:
            paragraphs, mark = [], f"Package: {name}\n".encode()
            position = text.find(mark)
            while position >= 0:
                stop = text.find(b"\n\n", position)
                if position == 0 or text[position - 1 : position] == b"\n":
                    paragraphs.append(
                        text[position : stop if stop >= 0 else len(text)].decode(errors="replace")
                    )
                position = text.find(mark, position + 1)
            return paragraphs
    except (OSError, ValueError):
        return []


def field(stanza: str, name: str) -> str:
    """The value of a field in a paragraph of a Debian control file; "" when it is absent."""
    match = re.search(rf"^{name}: *(.*)$", stanza, re.MULTILINE)
    return match.group(1).strip() if match else ""


def version_sort_key(version: str) -> list[tuple[int, int | str]]:
    """A sort key for versions: numbers by value, `~` before everything else.

    It is simpler than dpkg's rule, but enough to compare versions of one package in one suite.
    """
    epoch, colon, rest = version.partition(":")
    words = re.findall(r"\d+|~|[^\d~]+", rest if colon else version)
    key: list[tuple[int, int | str]] = [(2, int(epoch))] if colon else [(2, 0)]
    return key + [(2, int(w)) if w.isdigit() else (-1, w) if w == "~" else (1, w) for w in words] + [(0, "")]
