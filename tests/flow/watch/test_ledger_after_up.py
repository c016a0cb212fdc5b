"""The situations of test_ledger.py on a stack that `up` has set up, with and without the watcher."""

from __future__ import annotations

from itertools import chain
from pathlib import Path

import pytest

from tests.flow.watch.ledger.situations import SITUATIONS
from tests.flow.watch.ledger_results import LEDGER, check
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# A stack runs six situations at a time.
ROUNDS = [list(SITUATIONS)[first : first + 6] for first in range(0, len(SITUATIONS), 6)]
PLACES = ("up", "watched", "watched_dev")


def rounds(seed: int) -> dict[str, list[str]]:
    """{place: its situations} for one broker, which has every second round.

    The last rounds end processes, so they get the places with a supervisor.
    """
    own = ROUNDS[seed % 2 :: 2][::-1]
    return {place: [*chain(*own[number :: len(PLACES)][::-1])] for number, place in enumerate(PLACES)}


@pytest.mark.parametrize("seed", [1, 2], ids=["rabbitmq", "redis"])
def test_status_has_a_finding_exactly_when_the_work_does_not_flow(seed: int) -> None:
    with Checkout.fresh("ledger-up", bare=True) as checkout:
        checkout.host.copy_in(Path(__file__).with_name("ledger"), LEDGER)
        checkout.host.run("apt-get install -y -qq --no-install-recommends procps", seconds=600)
        judge, printed = [f"{CLONE}/.venv/bin/python", "-B", f"{LEDGER}/judge.py"], ""
        for place, names in rounds(seed).items():
            printed += checkout.host.run(
                [*judge, place, str(seed), *names], env=ENVIRONMENT, seconds=1800
            ).out
        check(printed, chain(*rounds(seed).values()))


def test_ten_healthy_minutes_give_no_finding() -> None:
    with Checkout.fresh("ledger-healthy", bare=True) as checkout:
        checkout.host.copy_in(Path(__file__).with_name("ledger"), LEDGER)
        program = [f"{CLONE}/.venv/bin/python", "-B", f"{LEDGER}/healthy.py"]
        print(checkout.host.run(program, env=ENVIRONMENT, seconds=1800).out)
