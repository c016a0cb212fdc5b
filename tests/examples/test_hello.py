"""The sample application, as the two first examples deploy it: pika's hello, and Celery's."""

from __future__ import annotations

import pytest

from tests.examples.promises.hello import HelloCelery, HelloRabbitmq
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestHelloRabbitmq(HelloRabbitmq, Deployed):
    name = "hello_rabbitmq"


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestHelloCelery(HelloCelery, Deployed):
    name = "hello_celery"
