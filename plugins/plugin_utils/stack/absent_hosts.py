"""Describes hosts that a run could not look at."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Final, cast

from .description import DescribedHost

# What only a look at a host tells.
SEEN: Final = ("supervisor", "logs")


def with_absent_hosts(
    hosts: Sequence[DescribedHost], absent: Sequence[str], former: str | None
) -> list[DescribedHost]:
    """Return the hosts for `stack_description`, with the supervisor and the log directory filled in for the
    `absent` ones, which the run could not inspect. `former` is the text of the previous stack.json.

    The values are taken from `former`. A host that it lacks is taken to be like the first one that the run
    has seen.
    """
    try:
        before = {
            host["name"]: {key: host[key] for key in SEEN} for host in json.loads(former or "")["hosts"]
        }
    except (ValueError, KeyError, TypeError):
        before = {}
    reached = (host for host in hosts if host["name"] not in absent)
    usual = next(({key: host[key] for key in SEEN if key in host} for host in reached), {})
    return [
        cast(DescribedHost, {**host, **(before.get(host["name"], usual) if host["name"] in absent else {})})
        for host in hosts
    ]
