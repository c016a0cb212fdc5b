"""Each of Celery's task signals fires, for the right task and in the right process."""

from __future__ import annotations

import pytest

from tests.examples.promises.signals import Signals
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestSignals(Signals, Deployed):
    name = "signals"
