"""Good, failing, discarding and hanging code, deployed to an idle stack, behind a backlog and long tasks."""

from __future__ import annotations

import json

import pytest

from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# (whether the release stays, the exit code)
KEPT, BACK = (True, 0), (False, 1)
TABLE = {
    # Only the smoke task comes, and its serializer is still accepted.
    "idle": {"good": KEPT, "failing": BACK, "discarding": KEPT, "hanging": BACK},
    "backlog": {"good": KEPT, "failing": BACK, "discarding": BACK, "hanging": BACK},
    "long": {"good": KEPT, "failing": BACK, "discarding": BACK, "hanging": BACK},
    # The tasks have waited for a stopped worker, and none has run lately.
    "stopped": {"good": KEPT, "discarding": BACK},
}


@pytest.mark.parametrize("traffic", TABLE)
def test_each_kind_of_code(traffic):
    with Checkout.fresh(f"deployments-{traffic}") as checkout:
        words = ["python3", "tests/flow/outcomes/deployments.py", traffic, *TABLE[traffic]]
        printed = checkout.host.run(words, cwd=CLONE, env=ENVIRONMENT, seconds=3000).out
    rows = [json.loads(line) for line in printed.splitlines()]
    assert {row["code"]: (row["kept"], row["exit"]) for row in rows} == TABLE[traffic], rows
