"""The benchmark of throughput fails if one record of one task is missing."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from tests.bench import records

APPS = {"shop": {"task_records": ["flower", "log"]}}


def checkout(outcomes=2, received=2, succeeded=2, events=2):
    status = {"tasks": [{"app": "shop", "task": "add", "succeeded": outcomes}]}
    log = "Task add[1] received\n" * received + "Task add[1] succeeded in 0.1s: 2\n" * succeeded
    host = SimpleNamespace(
        read=lambda _: json.dumps({"apps": [{"name": "shop", "flower": {"port": 5555}}]}),
        run=lambda _: SimpleNamespace(out=log),
        script=lambda _: f'flower_events_total{{task="add",type="task-succeeded",worker="a"}} {events}.0\n',
    )
    return SimpleNamespace(host=host, inv=lambda *_, **__: SimpleNamespace(out=json.dumps(status)))


@pytest.mark.parametrize("record", ["outcomes", "received", "succeeded", "events"])
def test_each_missing_record_fails(record):
    assert records.assert_all_arrived(checkout(), APPS, "add", 2)
    with pytest.raises(AssertionError, match="of shop': 1"):
        records.assert_all_arrived(checkout(**{record: 1}), APPS, "add", 2)
