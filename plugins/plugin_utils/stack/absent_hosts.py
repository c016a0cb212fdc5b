"""Describes hosts that a run could not look at."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

# What only a look at a host tells.
SEEN = ("supervisor", "logs")


def with_absent_hosts(
    hosts: Sequence[Mapping[str, Any]], absent: Sequence[str], former: str | None
) -> list[dict[str, Any]]:
    """Return the hosts for `stack_description`, with what only a look would tell of the `absent` ones.

    That is taken from `former`, the text of the last stack.json. A host that it lacks is taken to be like the
    first one that the run has seen.
    """
    try:
        before = {one["name"]: {key: one[key] for key in SEEN} for one in json.loads(former or "")["hosts"]}
    except (ValueError, KeyError, TypeError):
        before = {}
    usual = next(
        ({key: one[key] for key in SEEN if key in one} for one in hosts if one["name"] not in absent), {}
    )
    return [{**one, **(before.get(one["name"], usual) if one["name"] in absent else {})} for one in hosts]
