"""Reads a pylock.toml (PEP 751) as the lines of a requirements file."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from packaging.markers import InvalidMarker, Marker

from ...module_utils.virtualenv.requirements import normalised
from .error import ProjectError
from .groups import EXTRAS, GROUPS, Chosen, Part

Table = Mapping[str, Any]
NAME = "pylock.toml"
NAMES = re.compile(r"pylock\.(?:[^.]+\.)?toml")
# A requirements file has no markers for groups and extras; they become ones that always or never hold.
MEMBER = re.compile(r"""["']([^"']+)["']\s+(not\s+)?in\s+(extras|dependency_groups)\b""")
KINDS = {"extras": EXTRAS, "dependency_groups": GROUPS}
OPERAND = r"""(?:"[^"]*"|'[^']*'|[a-z_.]+)"""
COMPARISON = re.compile(rf"{OPERAND}(?:\s*(?:[<>]=?|[!~]=|===?)\s*|\s+(?:not\s+)?in\s+){OPERAND}")
ALWAYS, NEVER = 'python_version >= "3"', 'python_version < "3"'


def packages_by_group(lock: Table) -> dict[Part, list[str]]:
    """The names of the packages of each group and extra that the lock offers."""
    groups = [*(lock.get("dependency-groups") or ()), *(lock.get("default-groups") or ())]
    found: dict[Part, list[str]] = {Part(GROUPS, normalised(name)): [] for name in groups}
    found |= {Part(EXTRAS, normalised(name)): [] for name in lock.get("extras") or ()}
    for package in lock.get("packages") or ():
        for name, negated, kind in MEMBER.findall(package.get("marker") or ""):
            if not negated:
                found.setdefault(Part(KINDS[kind], normalised(name)), []).append(package["name"])
    return found


def as_requirements(lock: Table, name: str, chosen: Chosen) -> str:
    """Convert a pylock.toml to a requirements file with the packages of its default groups and of the
    `chosen` groups and extras. Raises ProjectError.

    They are named with their hashes and without their index, so that a mirror can serve them.
    """
    if str(lock.get("lock-version")).partition(".")[0] != "1":
        message = f"its `{name}` has the lock-version `{lock.get('lock-version')}`, and only 1 is known"
        raise ProjectError(message, f"grep -n lock-version {name}")
    wanted = {*chosen.parts, *(Part(GROUPS, normalised(group)) for group in lock.get("default-groups") or ())}
    lines = []
    try:
        for package in lock.get("packages") or ():
            marker = _marker(package.get("marker") or "", wanted)
            if marker != NEVER:
                lines.append(_line(package, f" ; {marker}" if marker else ""))
    except (KeyError, TypeError, AttributeError, InvalidMarker) as error:
        raise ProjectError(
            f"its `{name}` has a package that cannot be read: {error}", f"more {name}"
        ) from error
    return "".join(f"{line}\n" for line in lines)


def _marker(text: str, wanted: set[Part]) -> str:
    """Resolve the tests for groups and extras in a package's environment marker by those that are `wanted`.
    Returns the remaining marker, "" if it always holds, or NEVER if it never does.
    """

    def decided(match: re.Match[str]) -> str:
        is_chosen = Part(KINDS[match[3]], normalised(match[1])) in wanted
        return ALWAYS if is_chosen != bool(match[2]) else NEVER

    if not MEMBER.search(text):
        return text
    text = MEMBER.sub(decided, text)
    # Markers have no `not`, so the most that one can hold is with all its other comparisons true.
    at_most = COMPARISON.sub(lambda match: NEVER if match[0] == NEVER else ALWAYS, text)
    if not Marker(at_most).evaluate():
        return NEVER
    return "" if at_most == text else text


def _line(package: Table, marker: str) -> str:
    name = package["name"]
    if source := package.get("vcs"):
        inner = f"#subdirectory={source['subdirectory']}" if source.get("subdirectory") else ""
        return f"{name} @ {source['type']}+{source['url']}@{source['commit-id']}{inner}{marker}"
    if source := package.get("directory"):
        return f"{name} @ ./{source['path']}{marker}"
    if source := package.get("archive"):
        place = source.get("url") or f"./{source['path']}"
        inner = f"#subdirectory={source['subdirectory']}" if source.get("subdirectory") else ""
        return f"{name} @ {place}{inner}{marker}{''.join(_hashes(source))}"
    files = [*(package.get("wheels") or ()), *([package["sdist"]] if package.get("sdist") else [])]
    return (
        f"{name}=={package['version']}{marker}{''.join(digest for file in files for digest in _hashes(file))}"
    )


def _hashes(file: Table) -> Iterator[str]:
    known = (file.get("hashes") or {}).items()
    return (f" --hash={kind}:{value}" for kind, value in known if kind in ("sha256", "sha384", "sha512"))
