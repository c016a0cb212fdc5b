"""Draws damages from the paths that a host has."""

from __future__ import annotations

import random
import re
from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import NamedTuple

from tests.support.damage.paths import Paths, is_below

MODES = ("000", "600", "644", "700", "750", "755", "777", "go-rwx", "a+w", "a-x")
OWNERS = ("someone:", "root:root", ":someone", "someone")
CONTENT = ("delete", "empty")
# Without these a host has no stack to repair, and a server whose single files are gone has no way to tell.
LEDGERS = re.compile(r"/lib/rabbitry(/ledger(/.*)?)?$")
IN_DATABASE = re.compile(r"/(mnesia/[^/]+/|mnesia/.*feature_flags|appendonlydir/)")


class Damage(NamedTuple):
    """`what` is `delete`, `empty`, or a command such as `chmod -R` with its `value`."""

    what: str
    path: str
    value: str = ""

    def __str__(self) -> str:
        return " ".join(filter(None, (self.what, self.value, self.path)))


def draw(chance: random.Random, paths: Paths, count: int, kinds: tuple[str, ...]) -> list[Damage]:
    """`count` damages of these `kinds`, none of them in the tree of another, so that each must be named."""
    drawn: list[Damage] = []
    areas = list(paths.areas)
    while len(drawn) < count and areas:
        # Large areas are drawn more often, but not by their size.
        (area,) = chance.choices(areas, [min(len(paths.children[one]), 6) + 1 for one in areas])
        damage = _in_area(chance, paths, area, chance.choice(kinds))
        others = (one.path for one in drawn if one.path not in paths.above or "-R" in one.what)
        if damage and not any(is_below(damage.path, one) or is_below(one, damage.path) for one in others):
            drawn.append(damage)
            areas.remove(area)
    return drawn


def _in_area(chance: random.Random, paths: Paths, area: str, what: str) -> Damage | None:
    path = _descend(chance, paths.children, area)
    if what not in CONTENT and chance.random() < 0.15:
        path = chance.choice([str(above) for above in PurePosixPath(area).parents[:-1]])
    kind = paths.states[path].kind
    if what in CONTENT:
        is_possible = kind in "d-" or (what, kind) == ("delete", "l")
        return (
            Damage(what, path)
            if is_possible and not (LEDGERS.search(path) or IN_DATABASE.search(path))
            else None
        )
    if kind not in "d-":
        return None
    # The other folders above hold the system itself.
    is_recursive = kind == "d" and chance.random() < 0.5 and (path not in paths.above or path == "/opt")
    value = chance.choice(MODES if what == "chmod" else OWNERS)
    return Damage(f"{what} -R" if is_recursive else what, path, value)


def _descend(chance: random.Random, children: Mapping[str, list[str]], path: str) -> str:
    while children[path] and chance.random() < 0.6:
        path = chance.choice(children[path])
    return path
