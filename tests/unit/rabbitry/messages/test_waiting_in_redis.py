"""Where Redis is the broker, every waiting task is found, also in a queue that moves."""

from __future__ import annotations

import json
from types import SimpleNamespace

from rabbitry.messages.search import Search
from rabbitry.messages.waiting_in_redis import in_queues
from tests.unit.shared.servers.fake_results import Store
from tests.unit.shared.stack.stack_document import stack


def message(identifier: object, task: str = "shop.mail") -> bytes:
    return json.dumps(
        {"body": "", "headers": {"id": str(identifier), "task": task}, "properties": {}}
    ).encode()


def queue(length: int) -> list[bytes]:
    """kombu pushes on the left, and workers take from the right."""
    return [message(f"id-{number}") for number in reversed(range(length))]


def searched(store: Store, wanted: str, at_workers: tuple[str, ...] = ()) -> Search:
    search = Search(wanted, most=2)
    in_queues(SimpleNamespace(stack=stack(), redis=lambda **_: store), search, at_workers)
    return search


def test_the_oldest_are_listed_and_the_others_counted() -> None:
    search = searched(Store(lists={b"math\x06\x163": queue(6000)}), "shop")
    assert [(one.id, one.where) for one in search.found()] == [("id-0", "math"), ("id-1", "math")]
    assert search.unlisted == {("app", "waiting", "math"): 5998} and not search.unsearched


def test_no_task_is_missed_or_doubled_while_others_come_and_go() -> None:
    for wanted in ("id-5999", "id-5990", "id-3000", "id-500"):
        tasks = queue(6000)
        store = Store(lists={b"undeclared": tasks})
        store.meanwhile = lambda tasks=tasks: (tasks.pop(), tasks.insert(0, message("new")))
        assert [one.id for one in searched(store, wanted).found()] == [wanted]


def test_a_queue_that_outgrows_the_search_is_named() -> None:
    tasks = queue(10)
    store = Store(lists={b"math": tasks}, meanwhile=lambda: tasks.extend(queue(1000)))
    assert [one.why for one in searched(store, "nobody").unsearched] == ["the queue grew too fast"]


def test_what_is_no_task_is_passed_over() -> None:
    store = Store(lists={b"default": [b"\xff", b"[]", b"3", b'{"headers": null}', message("one")]})
    assert [one.id for one in searched(store, "shop").found()] == ["one"]


def test_a_task_that_a_killed_worker_holds_is_found() -> None:
    store = Store(unacked=[b'[%s, "", "math"]' % message(name) for name in ("lost", "running")])
    assert [(one.id, one.state) for one in searched(store, "shop", ("running",)).found()] == [
        ("lost", "reserved")
    ]
