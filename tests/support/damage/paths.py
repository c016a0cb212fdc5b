"""The state of the stack's paths on a test host, and which of them a repair need not restore."""

from __future__ import annotations

import re
from collections import defaultdict
from functools import cached_property
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from tests.support.damage import on_host
from tests.support.damage.on_host import NAMES
from tests.support.hosts import Host

SOURCE = Path(on_host.__file__).read_text(encoding="utf-8")
# What the services write has the modes that they choose. Only its owner counts, and that others cannot write.
DATA = re.compile(
    r"/(lib|log|db)/(rabbitmq|redis)/|/log/rabbitry/|/log/redis\.log|/run/rabbitry/"
    r"|/lib/rabbitry/(data|beat|flower|watch|backup)/|/backups/rabbitry/"
)
# An administrator's files, systemd's own, and the copies of what was changed by hand.
OTHERS = re.compile(
    r"^/etc/(default|init\.d|logrotate\.d)/|^/run/redis|/repair/replaced|/etc/redis[\w.-]*\.default$"
)


class State(NamedTuple):
    kind: str
    owner: str
    mode: str
    size: int


def is_below(path: str, folder: str) -> bool:
    """Whether the path is the folder, or lies in it."""
    return f"{path}/".startswith(f"{folder}/")


class Paths:
    """What has a name of the stack or of its servers below the folders `tops`, and the folders above it."""

    def __init__(self, host: Host, tops: tuple[str, ...]) -> None:
        found = host.script(SOURCE, "survey", *tops, seconds=120)
        self.states = {path: State(*state) for path, state in sorted(found.items())}

    @cached_property
    def children(self) -> dict[str, list[str]]:
        children = defaultdict(list)
        for path in self.states:
            children[path.rpartition("/")[0]].append(path)
        return children

    @cached_property
    def above(self) -> set[str]:
        """The folders of the system."""
        return {path for path in self.states if not any(map(NAMES.search, PurePosixPath(path).parts))}

    @cached_property
    def areas(self) -> list[str]:
        """The outermost paths of the stack, and those directly in Rabbitry's own folders."""
        parents = self.above | {path for path in self.states if path.endswith("/rabbitry")}
        return [path for path in self.states if path not in self.above and path.rpartition("/")[0] in parents]

    def differences(self, fresh: Paths) -> dict[str, str]:
        """{path: how its owner or mode differs from that on the `fresh` host}"""
        found = {}
        for path in self.states.keys() & fresh.states.keys() - fresh.above:
            now, before = self.states[path], fresh.states[path]
            if DATA.search(path):
                is_same_user = now.owner.partition(":")[0] == before.owner.partition(":")[0]
                is_right = now.kind not in "d-" or (is_same_user and not int(now.mode, 8) & 0o002)
            else:
                is_right = now[:3] == before[:3] or bool(OTHERS.search(path))
            if not is_right:
                found[path] = f"{now.owner} {now.mode}, not {before.owner} {before.mode}"
        return found
