"""Lets a new environment keep the versions of the one in use, so that only the user moves a package."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ..messages.phrases import some
from ..version import numbers
from . import contents, requirements

MOST_NAMED = 30


def series(lock: str) -> str:
    """The release series of the Celery that a lock file pins, such as `5.7`, which tells the stack's sets of
    Celery packages apart; "" without Celery.
    """
    versions = (line.version for line in requirements.lines(lock) if line.name == "celery")
    return ".".join(map(str, numbers(next(versions, ""))[:2]))


def preferred(lock: str, environment: Path, *, only_its_own: bool, is_other_set: bool = False) -> str:
    """Rewrite the stack's `lock` of Celery packages to pin the versions of an existing `environment`. With
    `only_its_own` no other packages are added; with `is_other_set` the lock's packages keep their versions.
    """
    own, there = requirements.lines(lock), requirements.installed(environment)
    names = {line.name for line in own}
    before = [
        line
        for line in requirements.lines(contents.lock_text(environment))
        if line.version and (not line.marker or requirements.is_version(there.get(line.name), line.version))
        if (not is_other_set if line.name in names else not only_its_own)
    ]
    replaced = {line.name for line in before}
    return requirements.joined([*before, *(line for line in own if line.name not in replaced)])


def changed_version_notes(before: Mapping[str, str], after: Mapping[str, str]) -> list[dict[str, str]]:
    """A list with one {message, hint} that names the packages whose version differs between two environments;
    [] when none does.
    """
    names = [name for name in sorted(before.keys() & after.keys()) if before[name] != after[name]]
    named = some((f"{name} {before[name]} to {after[name]}" for name in names), MOST_NAMED)
    return (
        [{"message": f"the new virtualenv has different package versions: {named}", "hint": ""}]
        if names
        else []
    )
