"""The check that hundreds of short tasks drain, on workers that stop after some of them."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from rabbitry.servers import wait
from rabbitry.servers.check_result import Broken
from rabbitry.smoke import many_tasks
from rabbitry.smoke.sent_tasks import SmokeTasks
from tests.unit.shared.clock import Clock
from tests.unit.shared.stack.stack_document import stack


class Workers:
    """Run what is published, ten tasks each time that somebody asks, and all together the first `most`."""

    def __init__(self, most: int) -> None:
        self.left, self.published = most, 0
        self.forgotten: list[str] = []
        self.client = SimpleNamespace(delete=self.delete)

    def send_many(self, *_: Any, count: int, **__: Any) -> set[str]:
        self.published += count
        return {f"{self.published}-{number}" for number in range(count)}

    def get_many(self, names: set[str], **_: Any) -> list[tuple[str, dict[str, Any]]]:
        ready = sorted(names)[: min(10, self.left)]
        self.left -= len(ready)
        return [(name, {}) for name in ready]

    def get_key_for_task(self, name: str) -> str:
        return name

    def delete(self, *names: str) -> None:
        self.forgotten += names


def ask(workers: Workers, pace: float = 0.002) -> None:
    celery = SimpleNamespace(backend=workers)
    workers.clients = SimpleNamespace(celery=celery)  # type: ignore[attr-defined]
    many_tasks.drain(SmokeTasks(workers, stack(), pace=pace))  # type: ignore[arg-type]


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(wait, "time", Clock())


def test_workers_that_go_on_keep_it_and_leave_no_result() -> None:
    workers = Workers(most=10_000)
    ask(workers)
    assert workers.published == len(workers.forgotten) == 300 * len(stack().app.workers)


def test_a_slow_stack_gets_few() -> None:
    workers = Workers(most=10_000)
    ask(workers, pace=2.0)
    assert workers.published == many_tasks.BATCHES[0] * len(stack().app.workers)


def test_a_pool_that_replaces_a_process_at_celerys_next_look_has_not_stopped() -> None:
    class Pausing(Workers):
        def get_many(self, names: set[str], **_: Any) -> list[tuple[str, dict[str, Any]]]:
            return super().get_many(names) if wait.time.monotonic() > replaced else []

    # The longest pause that plain Celery 5.6 showed with `--max-tasks-per-child`, and the child's start.
    replaced, workers = wait.time.monotonic() + 5.06 + 1, Pausing(most=10_000)
    ask(workers)
    assert len(workers.forgotten) == workers.published


def test_workers_that_stop_break_it_and_are_named() -> None:
    with pytest.raises(Broken, match=r"stack-worker-\S+ stopped after \d\d short tasks on queue") as broken:
        ask(Workers(most=57))
    assert broken.value.service.startswith("stack-worker-")
