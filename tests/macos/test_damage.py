"""Random damage on a Mac is named and repaired. Owners stay, since only sudo could restore them."""

from __future__ import annotations

import pytest

from tests.macos.mac import CLONE, HOME
from tests.support.damage.rounds import Rounds

pytestmark = [pytest.mark.hosts, pytest.mark.long]


def test_random_damage(mac):
    rounds = Rounds(mac.host, mac.inv, CLONE, (mac.prefix, f"{HOME}/Library"), owner="dev")
    rounds.set_up()
    rounds.run(25, ("chmod",))
