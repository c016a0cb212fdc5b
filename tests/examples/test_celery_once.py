"""celery_once 3.0.1 on the stack: it queues once over RabbitMQ; what its page says is wrong with it is so."""

from __future__ import annotations

import pytest

from tests.examples.promises.celery_once import CeleryOnce
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestCeleryOnce(CeleryOnce, Deployed):
    name = "celery_once"
