"""Decides whether `topology` may apply the differences that it has found in RabbitMQ."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NotRequired, TypedDict

CHANGES = ("add", "change", "renew", "remove")


class Entry(TypedDict):
    """The keys of an entry in the `plan` of the module `broker` that decide this."""

    action: str
    what: str
    before: NotRequired[Mapping[str, object] | None]


class Comparison(TypedDict):
    """The result of comparing one broker with the inventory; a managed broker always `answers`."""

    plan: Sequence[Entry]
    answers: NotRequired[bool]


def disturbance(entry: Entry, in_use: Mapping[str, Sequence[str]]) -> str:
    """Return how an entry would disturb the stack's services: `password`, `remove` or `renew`; else "".

    `in_use` has the objects that are affected by each of the three.
    """
    kind = "password" if "password" in (entry.get("before") or ()) else entry["action"]
    return kind if entry["action"] in CHANGES and entry["what"] in in_use.get(kind, ()) else ""


def topology_applies(compared: Sequence[Comparison], in_use: Mapping[str, Sequence[str]]) -> bool:
    """Whether something differs, every broker answers, and no difference is refused or needs `up`."""
    entries = [entry for one in compared for entry in one["plan"]]
    is_refused = any(entry["action"] == "refuse" or disturbance(entry, in_use) for entry in entries)
    has_work = any(entry["action"] in CHANGES for entry in entries)
    return has_work and not is_refused and all(one.get("answers", True) for one in compared)
