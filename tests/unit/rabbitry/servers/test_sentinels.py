"""With replicated Redis, the sentinels say which node takes writes."""

from __future__ import annotations

import pytest
import redis

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.cluster_document import document

STACK = Stack.from_data(document())
SECRETS = {STACK.accounts["redis"].secret: "secret"}


@pytest.fixture
def answers(monkeypatch):
    """{address of a sentinel that answers: the master that it names}."""
    masters = {}

    def sentinel_master(client, name):
        given = client.get_connection_kwargs()
        assert (given["db"], given["username"], given["password"]) == (0, None, "secret")
        assert (name, given["socket_timeout"]) == (STACK.replication.master, 1.0)
        if given["host"] not in masters:
            raise redis.ConnectionError("refused")
        return {"ip": masters[given["host"]]}

    monkeypatch.setattr(redis.Redis, "sentinel_master", sentinel_master)
    return masters


def test_the_first_sentinel_that_answers_names_the_master(answers):
    sentinels, nodes = STACK.replication.sentinels, STACK.replication.nodes
    answers |= {sentinels[1].host: nodes[2].host, sentinels[2].host: nodes[1].host}
    given = Clients(STACK, SECRETS).redis().get_connection_kwargs()
    assert (given["host"], given["port"], given["db"]) == (nodes[2].host, nodes[2].port, STACK.app.db)


def test_without_an_answer_the_first_error_is_named(answers):
    with pytest.raises(Broken) as caught:
        Clients(STACK, SECRETS).redis()
    assert caught.value.cause == f"no sentinel names a master: {STACK.replication.sentinels[0]}: refused"
    assert (caught.value.service, caught.value.hint) == ("redis-sentinel", "./inv doctor")
