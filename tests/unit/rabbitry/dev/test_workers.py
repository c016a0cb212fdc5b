"""What a worker tells `dev`: where it connects, and whether RabbitMQ refuses its queues."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import dev_guard
from kombu import Connection

from rabbitry.dev import workers


def test_a_broker_that_refuses_an_older_celery_gets_the_lines_for_its_configuration() -> None:
    error = "(541) INTERNAL_ERROR - Feature `transient_nonexcl_queues` is deprecated."
    misfit = workers.misfit([workers.Facts(celery="5.4.0", queue_error=error)])
    assert "Celery 5.4.0" in misfit.message
    assert "deprecated_features.permit.transient_nonexcl_queues = true" in misfit.hint
    assert workers.misfit([workers.Facts(celery="5.4.0", queue_error="Connection refused")]) is None


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
    [
        ("redis://localhost", "redis://:pw@127.0.0.1:6379/0", True),
        ("amqp://", "pyamqp://guest:guest@localhost:5672//", True),
        ("redis://localhost/0", "redis://localhost/1", False),
        ("amqp://localhost/shop", "amqp://localhost/blog", False),
        ("amqp://localhost", "amqp://localhost;amqp://far.invalid", False),
    ],
)
def test_addresses_are_compared_by_where_they_lead(one: str, other: str, is_same: bool) -> None:
    ours, theirs = (set(dev_guard.places(Connection(url))) for url in (one, other))
    assert (ours == theirs) == is_same and "pw" not in "".join(theirs)
