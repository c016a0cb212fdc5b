"""A task is not queued twice: not by callers, not by beat; its lock goes with it, and with nobody else."""

from __future__ import annotations

import pytest

from tests.examples.promises.once import Once
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestOnce(Once, Deployed):
    name = "once"
