"""Where the ledger's programs are on a test host, and what their printed results must say."""

from __future__ import annotations

import json
from collections.abc import Iterable

from tests.flow.watch.ledger.situations import SITUATIONS

LEDGER = "/srv/ledger"


def check(printed: str, names: Iterable[str] = SITUATIONS) -> None:
    print(printed)
    rows = [json.loads(line) for line in printed.splitlines()]
    assert {row["situation"] for row in rows} == set(names)
    assert not [row for row in rows if not row["is_right"]]
    broken = sum(bool(set(row["faults"]) - {"late"}) for row in rows)
    assert min(broken, len(rows) - broken) >= len(rows) // 3
