"""Reads supported.json, the one table of the releases that the stack works with.

- `releases`: the rows of each system and program. A row holds for its release and all that follow, up to the
  next row.
- `pins`: the releases that Rabbitry chooses itself, and the last day on which their makers publish fixes.
- `erlang`, newest first: the oldest Erlang that a release of RabbitMQ runs on, and the first that it does not
  run on, as RabbitMQ's page docs/which-erlang has them.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Any

from ..module_utils.version import numbers

TABLE: dict[str, Any] = json.loads(Path(__file__).with_suffix(".json").read_text(encoding="utf-8"))
# What a row's `state` may be: the tests run it, its documentation promises what the stack needs, it cannot
# work and `note` says why, or it is newer than all that is known.
TESTED, EXPECTED, REFUSED, UNKNOWN = STATES = ("tested", "expected", "refused", "unknown")


def support(name: str, version: str) -> dict[str, str]:
    """Look up a release of a system or program in the table of supported releases, and return its row {from,
    state, note}. The state is "" for a version that no row covers, such as `dev`.
    """
    release = numbers(version)
    rows = [row for row in TABLE["releases"][name] if release and numbers(row["from"]) <= release]
    return {"from": "", "state": "", "note": "", **(rows[-1] if rows else {})}


# The series of Python that Rabbitry runs in, oldest first.
PYTHONS = [f"3.{minor}" for minor in range(30) if support("Python", f"3.{minor}")["state"] in STATES[:2]]


@dataclass(frozen=True)
class Pin:
    """A version of another program that Rabbitry pins. Its makers publish fixes until `ends`, and `kept` says
    why it is still used after that.
    """

    name: str
    what: str
    release: str
    ends: str
    kept: str = ""

    def has_ended(self, today: date) -> bool:
        """Whether the pinned release has reached its end of life, so that it gets no more fixes."""
        return date.fromisoformat(self.ends) < today


PINS = [Pin(**row) for row in TABLE["pins"]]


def is_newer_than_tested(ansible_core: str) -> bool:
    """Whether a version of ansible-core is of a later series than all that the tests run."""
    return numbers(ansible_core)[:2] > max(numbers(row.release) for row in PINS if row.what == "ansible-core")


def pin(name: str) -> Pin:
    """Return the pinned release with this name in supported.json, such as `rabbitmq-image`."""
    return next(one for one in PINS if one.name == name)
