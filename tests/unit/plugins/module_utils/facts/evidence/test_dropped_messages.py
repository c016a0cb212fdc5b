"""What RabbitMQ logs about its queues after a crash is a finding only if it has dropped tasks."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.rabbitmq_objects import (
    messages_dropped,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import dropped_messages
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.failure.log_times import time_of

from tests.unit.shared.evidence.typed import status_evidence
from tests.unit.shared.stack.stack_document import stack

LINE = (
    "2027-01-08 10:30:37.808611+00:00 [warning] <0.476.0> Queue {} in vhost {} dropped {} persistent messages"
    " and {} transient messages after unclean shutdown\n"
)
THEN = time_of(LINE)


def findings(tmp_path, *lines, later=180):
    log = tmp_path / "rabbit@localhost.log"
    log.with_name(f"{log.name}.0").write_bytes(b"\xff\n" + "".join(lines).encode() + b"more\n")
    now = THEN + later
    dropped = dropped_messages.in_log(dropped_messages._lines(log), now)
    return [
        one.wrong
        for one in messages_dropped(
            stack(), status_evidence({"host": "web1", "services": {}, "dropped": dropped, "time": now})
        )
    ]


@pytest.mark.parametrize("counts", ["2/10/0", "0/12", "12"])
def test_dropped_tasks_are_a_finding_for_a_day(tmp_path, counts):
    lines = LINE.format("tasks.dead", "app", "0/0/0", 0), LINE.format("celery", "app", counts, 0)
    [wrong] = findings(tmp_path, *lines)
    assert wrong.startswith(
        "RabbitMQ dropped 12 messages of the queue `celery` after an unclean shutdown, 3 m"
    )
    assert findings(tmp_path, *lines, later=86401) == []


@pytest.mark.parametrize(
    "line",
    [
        LINE.format("celery", "app", "0/0/0", 7),
        LINE.format("celery", "reports", "0/3/0", 0),
        LINE.format("rabbitry.ticks", "app", "0/3/0", 0),
    ],
)
def test_transient_messages_ticks_and_other_vhosts_are_none(tmp_path, line):
    assert findings(tmp_path, line) == []
