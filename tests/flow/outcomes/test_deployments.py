"""Good, failing, discarding and hanging code, deployed to an idle stack, behind a backlog and long tasks."""

from __future__ import annotations

import json

import pytest

from tests.flow.outcomes.deployments import TABLE
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]


@pytest.mark.parametrize("traffic", TABLE)
def test_each_kind_of_code(traffic):
    with Checkout.fresh(f"deployments-{traffic}") as checkout:
        words = ["python3", "tests/flow/outcomes/deployments.py", traffic, *TABLE[traffic]]
        printed = checkout.host.run(words, cwd=CLONE, env=ENVIRONMENT, seconds=3000).out
    rows = [json.loads(line) for line in printed.splitlines()]
    assert {row["code"]: (row["kept"], row["exit"]) for row in rows} == TABLE[traffic], rows
