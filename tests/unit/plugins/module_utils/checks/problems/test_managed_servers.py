"""What doctor says of a managed RabbitMQ: only whether the stack may use it."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import Judge
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import NEVER, STALLED
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks

from rabbitry.doctor.entries import entries
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.stack_document import document

LOGIN = {"username": "app", "vhost": "app", "code": 0, "text": ""}
DOCUMENT = {**document(), "brokers": [], "managed": ["rabbitmq-server", "redis-server"]}


def findings(login: dict[str, Any]) -> dict[str, str]:
    sections = {"rabbitmq": {"node": {}, "login": {"app": login}}, "redis": None}
    mine = {slug: one for slug, one in checks().items() if slug.startswith(("rabbitmq/", "redis/"))}
    seen = Judge(Stack.from_data(DOCUMENT), mine, entries()).findings(
        [host_evidence("localhost", 0.0, sections)]
    )
    return {one.slug: one.command for one in seen}


def test_a_broker_that_accepts_the_login_has_no_problem() -> None:
    assert findings(LOGIN) == {}


def test_who_fixes_a_refused_login_is_not_this_stack() -> None:
    found = findings({**LOGIN, "code": 403, "text": "ACCESS_REFUSED - Login was refused"})
    assert found == {
        "rabbitmq/bad_credentials": "./inv up   # says what the administrator of RabbitMQ must do"
    }


@pytest.mark.parametrize(
    ("servers", "expected"),
    [
        ({"backend": {"fault": "redis-server refuses connections"}}, {"redis/server_down": STALLED}),
        ({"broker": {"fault": "RabbitMQ at mq:5672 gives no answer"}}, {"rabbitmq/node_down": STALLED}),
        ({"backend": {"memory": {"maxmemory_policy": "allkeys-lru"}}}, {"redis/eviction": NEVER}),
        ({"backend": {"memory": {"maxmemory_policy": "volatile-lru"}}}, {}),
        ({"backend": {"versions": {}, "left_out": "NOPERM"}}, {}),
    ],
)
def test_a_look_of_the_watcher_sees_their_problems(
    servers: dict[str, Any], expected: dict[str, float]
) -> None:
    mine = {slug: one for slug, one in checks().items() if slug.startswith(("rabbitmq/", "redis/"))}
    look = host_evidence("localhost", 0.0, {"servers": servers})
    found = Judge(Stack.from_data(DOCUMENT), mine, entries()).findings([look])
    assert {one.slug: one.patience for one in found} == expected
