"""Parses requirements files and lock files of pip and uv."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from ..version import numbers

NAME = re.compile(
    r"(?P<name>[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?)\s*(?:\[[^]]*\])?\s*(?P<rest>.*)", re.S
)
EXACT = re.compile(r"===?\s*(?P<version>[A-Za-z0-9][A-Za-z0-9.!+_-]*)\s*(?:;.*)?", re.S)
HASH = re.compile(r"\s--hash[= ](\S+)")
CONSTRAINTS = ("-c", "--constraint")

# Package files from the controller are named `${RABBITRY_FILES}/…`; uv replaces the variable itself.
SENT = "RABBITRY_FILES"
# The package with a copied project's entry points, which Rabbitry adds to the project's own.
OWN_COMMANDS = "rabbitry-project-commands"


@dataclass(frozen=True)
class Line:
    """One requirement or option; `text` is the whole line with its hashes.

    `name` is the normalised name of the package, "" for options, and for paths and URLs without a name.
    `version` is "" unless the requirement allows exactly one version.
    """

    text: str
    name: str = ""
    version: str = ""
    hashed: bool = False

    @property
    def is_option(self) -> bool:
        """Whether the line is an option for all packages; constraint files do not count."""
        return self.text.startswith("-") and not self.text.startswith(CONSTRAINTS)

    @property
    def marker(self) -> str:
        """The condition under which the package is installed; "" for none."""
        plain = HASH.sub("", self.text)
        # In a URL a semicolon begins the marker only after a blank.
        return plain.partition(" ;" if "://" in plain else ";")[2].strip()


def lines(text: str) -> list[Line]:
    """The requirements and options of the text; lines that end in a backslash are joined."""
    result = []
    for joined_line in re.sub(r"[ \t]*\\\r?\n\s*", " ", text).splitlines():
        line = re.sub(r"(?:^|\s)#.*", "", joined_line).strip()
        if line:
            result.append(_line(line))
    return result


def _line(text: str) -> Line:
    plain, hashed = HASH.sub("", text).strip(), HASH.search(text) is not None
    parts = NAME.fullmatch(plain)
    if plain.startswith("-") or parts is None or re.match(r"[/\\:]", parts["rest"]):
        return Line(text, hashed=hashed)
    exact = EXACT.fullmatch(parts["rest"])
    return Line(text, normalised(parts["name"]), exact["version"] if exact else "", hashed)


def normalised(name: str) -> str:
    """The normalised name of a package: `foo-bar` for `Foo_Bar`."""
    return re.sub(r"[-_.]+", "-", name).lower()


def installed(environment: Path) -> dict[str, str]:
    """{normalised name: version} of an environment's packages, by their directories of metadata."""
    folders = environment.glob("lib/python3*/site-packages/*.dist-info")
    pairs = (folder.name.removesuffix(".dist-info").rpartition("-") for folder in folders)
    return {normalised(name): version for name, _, version in pairs}


def is_version(installed: str | None, pinned: str) -> bool:
    """Whether an installed version fits a pin; `1.0` fits `1.0.0` and `1.0+cpu`."""
    if installed is None:
        return False
    release, wanted = numbers(installed), numbers(pinned)
    return (*release, 0, 0, 0)[:3] == (*wanted, 0, 0, 0)[:3]


def unmet(lock: Iterable[Line], versions: Mapping[str, str]) -> list[Line]:
    """The pinned lines of a lock whose package is not among the installed `versions` in any version that the
    lock has. Environment markers are not evaluated.
    """
    pins = [line for line in lock if line.version]
    met = {line.name for line in pins if is_version(versions.get(line.name), line.version)}
    return [line for line in pins if line.name not in met]


def is_lock(lines: Iterable[Line]) -> bool:
    """Whether the lines are a lock with all dependencies, which is so when every package has a hash.

    Files that only pin versions often lack the packages' own dependencies. Package files from the controller
    have no hash and do not count.
    """
    packages = [line for line in lines if not line.text.startswith("-") and SENT not in line.text]
    return bool(packages) and all(line.version and line.hashed for line in packages)


def are_hashed(lines: Iterable[Line]) -> bool:
    """Whether every requirement has a hash, so that uv can check them all."""
    return all(line.hashed for line in lines if not line.is_option)


def joined(lines: Iterable[Line]) -> str:
    """The lines as the text of a requirements file."""
    return "".join(f"{line.text}\n" for line in lines)
