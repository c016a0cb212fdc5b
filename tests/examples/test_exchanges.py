"""Each exchange brings a message to the receivers that its type and bindings say, and to nobody else."""

from __future__ import annotations

import pytest

from tests.examples.promises.exchanges import Exchanges
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestExchanges(Exchanges, Deployed):
    name = "exchanges"
