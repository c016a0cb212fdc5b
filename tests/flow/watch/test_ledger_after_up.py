"""The situations of test_ledger.py on a stack that `up` has set up, with and without the watcher."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.flow.watch.test_ledger import LEDGER, check
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]


@pytest.mark.parametrize("seed", [1, 2], ids=["rabbitmq", "redis"])
@pytest.mark.parametrize("place", ["up", "watched", "watched_dev"])
def test_status_has_a_finding_exactly_when_the_work_does_not_flow(place: str, seed: int) -> None:
    with Checkout.fresh(f"ledger-{place.replace('_', '-')}", bare=True) as checkout:
        checkout.host.copy_in(Path(__file__).with_name("ledger"), LEDGER)
        checkout.host.run("apt-get install -y -qq --no-install-recommends procps", seconds=600)
        judge = [f"{CLONE}/.venv/bin/python", "-B", f"{LEDGER}/judge.py", place, str(seed)]
        check(checkout.host.run(judge, env=ENVIRONMENT, seconds=3600).out)


def test_ten_healthy_minutes_give_no_finding() -> None:
    with Checkout.fresh("ledger-healthy", bare=True) as checkout:
        checkout.host.copy_in(Path(__file__).with_name("ledger"), LEDGER)
        program = [f"{CLONE}/.venv/bin/python", "-B", f"{LEDGER}/healthy.py"]
        print(checkout.host.run(program, env=ENVIRONMENT, seconds=1800).out)
