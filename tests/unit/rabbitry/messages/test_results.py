"""Records of ended tasks: found by identifier or name, and repeated only if they have all that it takes."""

from __future__ import annotations

import json
import tracemalloc
from types import SimpleNamespace
from typing import Any

import pytest

from rabbitry.messages import results
from rabbitry.messages.batches import Batches
from rabbitry.messages.search import Search
from rabbitry.servers.http import Response
from tests.unit.shared.servers.fake_results import Store
from tests.unit.shared.stack.stack_document import stack

PLAIN = {"task_id": "one", "status": "SUCCESS", "result": 3, "date_done": "1970-01-01T00:01:00+00:00"}
EXTENDED = {**PLAIN, "task_id": "two", "name": "shop.mail", "args": [1], "kwargs": {}, "queue": "math"}
FAILED = {"status": "FAILURE", "result": {"exc_type": "ValueError", "exc_message": ["no", "way"]}}


def kept(*records: dict[str, Any]) -> Store:
    return Store({results.PREFIX + one["task_id"]: json.dumps(one).encode() for one in records})


def flower(path: str) -> Response:
    if path != "/api/task/info/one":
        raise ConnectionRefusedError
    return Response(200, b'{"name": "shop.add"}')


def clients(store: Store | None = None) -> Any:
    return SimpleNamespace(stack=stack(), records=store, flower=flower)


def searched(store: Store, wanted: str) -> Search:
    search = Search(wanted)
    results.finished(clients(store), search)
    return search


@pytest.mark.parametrize(("wanted", "found"), [("one", ["one"]), ("mail", ["two"]), ("nobody", [])])
def test_it_is_found(wanted: str, found: list[str]) -> None:
    assert [one.id for one in searched(kept(PLAIN, EXTENDED), wanted).found()] == found


def test_by_its_identifier_it_has_a_name_and_a_value_or_an_error() -> None:
    store = kept(PLAIN, EXTENDED, {**FAILED, "task_id": "bad"})
    found = [searched(store, wanted).found()[0] for wanted in ("one", "two", "bad")]
    assert [(one.task, one.value, one.error) for one in found] == [
        ("shop.add", 3, ""),
        ("shop.mail", 3, ""),
        ("", None, "ValueError: no, way"),
    ]


def test_of_many_the_newest_are_kept_and_the_others_counted() -> None:
    large = {**EXTENDED, "args": ["x" * 50_000]}
    store = kept(*({**large, "task_id": str(number), "date_done": f"{number:04}"} for number in range(1000)))
    tracemalloc.start()
    try:
        search = searched(store, "mail")
        assert tracemalloc.get_traced_memory()[1] < 10 * 10**6 and store.largest <= Batches.BYTES
    finally:
        tracemalloc.stop()
    assert [one.id for one in search.found()] == [str(number) for number in range(980, 1000)]
    assert search.unlisted == {("app", "SUCCESS", "Redis"): 980}


def test_a_record_without_a_name_or_in_another_format_is_not_denied() -> None:
    store = kept(PLAIN, EXTENDED)
    store.texts[results.PREFIX + "pickled"] = b'\x80\x04"name"'
    assert searched(store, "nobody").nameless == 2
    assert [one.state for one in searched(store, "pickled").found()] == [results.UNREADABLE]


@pytest.mark.parametrize(
    ("record", "repeatable"),
    [
        (EXTENDED, True),
        (PLAIN, False),
        ({**EXTENDED, "status": "RETRY"}, False),
        ({**EXTENDED, "queue": "gone"}, False),
        # That of a countdown task has the levels at which it waited.
        ({**EXTENDED, "queue": "0.0.1.0." * 7 + "math"}, True),
    ],
)
def test_only_a_whole_record_can_be_repeated(record: dict[str, Any], repeatable: bool) -> None:
    assert results.is_repeatable(clients(), record) is repeatable


def test_an_error_is_one_line() -> None:
    assert results.error(FAILED) == "ValueError: no, way"
    assert results.error(PLAIN) == ""
