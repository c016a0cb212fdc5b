"""A stop, `restart` and `deploy` lose, double and delay no more tasks than a plain worker's restart."""

from __future__ import annotations

import pytest

from tests.flow.stops import beside_plain
from tests.support.checkout import Checkout

pytestmark = pytest.mark.hosts


class TestOnePair:
    def test_a_stream_fares_as_under_a_plain_worker(self) -> None:
        with Checkout.fresh("stops") as checkout:
            beside_plain.compare(checkout, "rabbitmq", "quorum", ["prefork"])


@pytest.mark.long
@pytest.mark.parametrize(("broker", "kind"), [("redis", ""), ("rabbitmq", "classic")])
def test_a_stream_fares_as_under_a_plain_worker(broker: str, kind: str) -> None:
    with Checkout.fresh("stops") as checkout:
        beside_plain.compare(checkout, broker, kind, ["prefork", "threads"])
