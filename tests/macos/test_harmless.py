"""What the user and the servers themselves do on a healthy Mac restarts nothing, and stays."""

from __future__ import annotations

import pytest

from tests.macos.mac import CLONE
from tests.support.damage.harmless import Harmless
from tests.support.damage.rounds import Rounds

pytestmark = [pytest.mark.hosts, pytest.mark.long]


def test_random_harmless_changes(mac):
    rounds = Rounds(mac.host, mac.inv, CLONE, (), owner="dev")
    rounds.set_up()
    Harmless(rounds, mac.run, mac.prefix).try_changes(14)
