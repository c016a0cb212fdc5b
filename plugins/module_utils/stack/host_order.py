"""The order in which the hosts get a release, for the playbooks and for a deployment without Ansible."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypedDict


class HostOrder(TypedDict):
    """The hosts with workers come in `turns`, and restart that `part` of their services, as the module
    `rollout` names it. Then come the `others`, for beat and Flower. The host `last` sends the smoke tasks.
    """

    turns: list[Sequence[str]]
    part: str
    others: list[str]
    last: str


def host_order(groups: Mapping[str, Sequence[str]], among: Sequence[str] | None = None) -> HostOrder:
    """Return the order in which the hosts of `groups` get a release; `among` are those that take part.

    One host comes first, then one at a time, or a tenth of them with 20 hosts or more.
    """
    every = groups.get("workers", ())
    workers, size = every if among is None else among, max(1, len(every) // 10)
    turns = [workers[:1], *(workers[start : start + size] for start in range(1, len(workers), size))]
    # Beat may send tasks that only the new workers know, so it waits for those of other hosts.
    is_alone = len(every) == 1
    others = dict.fromkeys([*groups.get("scheduler", ()), *groups.get("dashboard", ())])
    return {
        "turns": turns if workers else [],
        "part": "all" if is_alone else "workers",
        "others": [host for host in others if not (is_alone and host in every)],
        # Until the last host's turn, an old worker could take a task that is to prove the release.
        "last": workers[-1] if workers else "",
    }
