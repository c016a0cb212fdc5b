"""What administrators and the servers themselves do on a healthy host restarts nothing, and stays."""

from __future__ import annotations

import pytest

from tests.support.checkout import CLONE, Checkout
from tests.support.damage.harmless import Harmless
from tests.support.damage.rounds import Rounds

pytestmark = [pytest.mark.hosts, pytest.mark.long]


def test_random_harmless_changes():
    with Checkout.fresh("harmless", bare=True) as checkout:
        checkout.host.expect("(files|users|groups|accounts|packages|marks|units|ports): ")
        rounds = Rounds(checkout.host, checkout.inv, CLONE, ())
        rounds.set_up()
        Harmless(rounds, checkout.host.run).try_changes(20)
