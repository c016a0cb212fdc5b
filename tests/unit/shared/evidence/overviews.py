"""The overview of a stack with work, for the tests of the terminal's lines and of the page."""

from __future__ import annotations

from typing import Any

from rabbitry.status.health import Overview
from tests.unit.shared.evidence.quick import NOW, quick
from tests.unit.shared.evidence.task_record import RELEASE
from tests.unit.shared.evidence.typed import overview_of
from tests.unit.shared.stack.stack_document import stack

USES = [
    {"release": "0" * 16, "since": NOW - 90000, "by": "up", "failed": ""},
    {"release": "b" * 16, "since": NOW - 1500, "by": "deploy", "failed": "its tasks fail"},
    {"release": RELEASE, "since": NOW - 600, "by": "deploy", "failed": ""},
]


def overview(**parts: Any) -> Overview:
    """With the arguments of `quick`."""
    uses = [{**one, "venv": "v", "run": "", "kept": True} for one in USES]
    answer = quick(releases={"app": {"uses": uses, "before": None}}, **parts)
    answer["services"]["rabbitmq-server"] |= {
        "listens": [5671, 5672, 15671, 15672, 15692, 25672],
        "pid": 4194303,
    }
    return overview_of(stack(), {"localhost": answer})
