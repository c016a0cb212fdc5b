"""The check that waiting tasks survive a power cut passes only if it has seen why they do."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.smoke import durability
from tests.unit.shared.stack.stack_document import stack


def check(kind, state):
    own = stack()
    clients = Mock(**{"management.return_value": [{"name": own.app.queues[0], "type": kind}]})
    host = SimpleNamespace(host=SimpleNamespace(name=own.brokers[0].amqp.on), broker_flushes=lambda: state)
    return durability.check(clients, own, [host])


def test_classic_queues_need_the_attribute_and_quorum_queues_do_not():
    assert check("classic", "yes") == check("quorum", "no") == ""
    with pytest.raises(Broken, match="does not flush its writes at once"):
        check("classic", "no")


@pytest.mark.parametrize(("state", "why"), [("impossible", "cannot flush"), ("unknown", "root")])
def test_what_cannot_hold_or_be_seen_is_named(state, why):
    assert why in check("classic", state)


def test_redis_must_flush_each_write():
    clients = Mock()
    clients.redis().config_get.return_value = {"appendonly": "yes", "appendfsync": "everysec"}
    with pytest.raises(Broken, match="runs with `appendfsync everysec`"):
        durability._check_redis(clients, stack())
    assert "`redis_settings` chooses" in durability._check_redis(clients, replace(stack(), own_flushing=True))
