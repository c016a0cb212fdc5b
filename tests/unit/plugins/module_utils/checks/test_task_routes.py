"""Whether each task reaches exactly its own queue, by the bindings that a broker lists."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.task_routes import Router, judge, matches
from kombu.transport.native_delayed_delivery import calculate_routing_key

from tests.unit.shared.servers.broker_lists import Lists

NAMES = ["mails", "bulk.mails", "eu.bulk.mails", "1.mails", "0.1.mails", "shard.1.mails", "ticks", "1", "0.1"]


def faults(lists):
    return [(one.wrong, one.command) for one in judge(lists.stack, lists.objects())]


@pytest.mark.parametrize("queues", [*itertools.combinations(NAMES, 2), NAMES], ids="+".join)
def test_the_declared_bindings_lead_each_task_to_its_own_queue_alone(queues):
    lists = Lists(queues)
    router = Router(lists.objects().bindings)
    for name in queues:
        assert [*router.routes("tasks", name)] == [name]
        for countdown in (1, 2, 3, 2**27):
            key = calculate_routing_key(countdown, name)
            # Older releases of kombu add the bits again with each retry.
            for again in range(4):
                assert [*router.routes("celery_delayed_delivery", key[:56] * again + key)] == [name]
    assert [*router.routes("tasks", "rabbitry.ticks")] == ["rabbitry.ticks"]
    assert faults(lists) == []


@pytest.mark.parametrize(
    ("pattern", "key", "expected"),
    [
        ("#", "a.b", True),
        ("#.b", "b", True),
        ("*.b", "b", False),
        ("a.#.c", "a.c", True),
        ("#.b.*", "b", False),
    ],
)
def test_wildcards(pattern, key, expected):
    assert matches(pattern.split("."), key.split(".")) is expected


def test_a_foreign_binding_that_doubles_tasks_is_named_with_its_address():
    lists = Lists(["default", "math"])
    lists.bind("tasks", "default", "#")
    ((message, hint),) = faults(lists)
    assert "`tasks` -> `default` by `#`" in message and "of the queue `math`" in message
    assert hint.startswith("curl -u admin -X DELETE http://") and "/app/e/tasks/q/default/%2523 " in hint


def test_of_a_way_through_another_exchange_the_first_binding_is_named():
    lists = Lists(["default", "math"])
    lists.bind("tasks", "relay", "math", kind="exchange")
    lists.bind("relay", "default", "#")
    ((message, _),) = faults(lists)
    assert "`tasks` -> `relay`" in message


def test_the_binding_of_celery_is_replaced_and_never_just_deleted():
    lists = Lists(["mails", "bulk.mails"])
    lists.bind("tasks", "mails", "#.mails")
    ((_, hint),) = faults(lists)
    assert hint.startswith("./inv up")


def test_a_queue_that_no_worker_consumes_may_get_copies():
    lists = Lists(["default"])
    lists.bind("tasks", "audit", "#")
    assert faults(lists) == []


def test_every_binding_that_tasks_need_is_missed():
    for number, one in enumerate(Lists(["default"]).bindings):
        lists = Lists(["default"])
        del lists.bindings[number]
        # `#.default` serves plain tasks too.
        is_needed = one["routing_key"] not in ("default", "rabbitry.ticks")
        assert [hint for _, hint in faults(lists)] == ["./inv topology"] * is_needed, one


def test_classic_queues_need_no_bindings_for_countdowns():
    assert faults(Lists(["mails", "bulk.mails"], "classic")) == []
