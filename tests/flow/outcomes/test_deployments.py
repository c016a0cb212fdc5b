"""Good, failing and discarding code, deployed to an idle stack, behind a backlog and long tasks."""

from __future__ import annotations

import json

import pytest

from tests.flow.outcomes.deployments import TABLE
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# Good code under each traffic, and the bad code that is judged soon. tests/unit/replay has every cell.
BAD = {"idle": [], "backlog": ["discarding"], "long": [], "stopped": ["discarding"]}


def test_good_code_stays_and_bad_code_is_taken_back():
    expected = {
        (traffic, code): TABLE[traffic][code] for traffic in TABLE for code in ("good", *BAD[traffic])
    }
    with Checkout.fresh("deployments") as checkout:
        words = ["python3", "tests/flow/outcomes/deployments.py", *map(":".join, expected)]
        printed = checkout.host.run(words, cwd=CLONE, env=ENVIRONMENT, seconds=3000).out
    rows = [json.loads(line) for line in printed.splitlines()]
    assert {(row["traffic"], row["code"]): (row["kept"], row["exit"]) for row in rows} == expected, rows
