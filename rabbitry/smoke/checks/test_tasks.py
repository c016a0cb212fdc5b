"""Checks of the workers and of the result backend."""

from __future__ import annotations

import celery.exceptions
import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import no_answer
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke import many_tasks
from rabbitry.smoke.busy import LONG
from rabbitry.smoke.probe_tasks import ProbeTasks
from rabbitry.smoke.sent_tasks import COUNTDOWN, RETRY_DELAY, SAMPLE, SmokeTasks
from rabbitry.stack.model import Stack, Worker

pytestmark = pytest.mark.smoke_check(deadline=8.0, needs=("broker", "publishing", "redis"))


@pytest.mark.smoke_check(deadline=20.0, needs=("broker", "publishing", "redis"))
def test_a_worker_takes_tasks(
    consumption: tuple[Worker, str], smoke_tasks: SmokeTasks, clients: Clients, stack: Stack
) -> None:
    """A worker takes tasks."""
    worker, queue = consumption
    # A worker may run on several hosts with the same name, and each of them must answer.
    wanted = sum(other.name == worker.name and queue in other.queues for other in stack.app.workers)

    def answered() -> bool:
        nodes = {node for node in smoke_tasks.answered(queue) if node.partition("@")[0] == worker.name}
        return len(nodes) >= wanted

    smoke_tasks.send()
    # It takes some time to see that a worker runs long tasks.
    least = 3 * LONG if queue in smoke_tasks.backlogs else 0.0
    if not until(answered, Deadline(max(least, smoke_tasks.timeout - smoke_tasks.age))):
        raise no_answer(clients, queue, smoke_tasks.age, missing=[worker.service])


def test_a_result_is_stored_and_read_back(
    smoke_tasks: SmokeTasks, clients: Clients, probe_tasks: ProbeTasks, request: pytest.FixtureRequest
) -> None:
    """A result is stored and read back."""
    task = smoke_tasks.get("add")
    result = clients.celery.AsyncResult(task.id)
    try:
        value = result.get(timeout=max(0.1, smoke_tasks.timeout - task.age))
    except celery.exceptions.TimeoutError:
        raise no_answer(clients, task.queue, task.age) from None
    assert value == sum(SAMPLE), f"add{SAMPLE} came back as {value!r}"
    key = clients.celery.backend.get_key_for_task(task.id).decode()
    assert clients.redis().ttl(key) > 0, f"the result is not in redis-server or never expires (key {key})"
    probe_tasks.forget(task)
    request.node.user_properties.append(("example", f"add{SAMPLE} = {value!r}"))


@pytest.mark.smoke_check(deadline=20.0, needs=("broker", "publishing", "redis"))
def test_hundreds_of_short_tasks_drain_on_every_worker(smoke_tasks: SmokeTasks) -> None:
    """Every worker finishes hundreds of short tasks.

    This comes early: meanwhile the tasks of the following checks wait for their time.
    """
    smoke_tasks.need_free(*smoke_tasks.queues)
    smoke_tasks.send()
    many_tasks.drain(smoke_tasks)
    smoke_tasks.drained = smoke_tasks.age


def test_a_task_that_fails_twice_succeeds_the_third_time(
    smoke_tasks: SmokeTasks, probe_tasks: ProbeTasks
) -> None:
    """A task that fails twice succeeds the third time."""
    retries = probe_tasks.answer(smoke_tasks.get("flaky"), seconds=2 * RETRY_DELAY + smoke_tasks.timeout)
    assert retries == 2, f"the task was retried {retries!r} times instead of 2"


def test_a_chord_gathers_its_results(smoke_tasks: SmokeTasks, probe_tasks: ProbeTasks) -> None:
    """A chord gathers its results."""
    if not smoke_tasks.stack.app.client.has_chords:
        pytest.skip("the application has no result backend for chords")
    total = probe_tasks.answer(smoke_tasks.get("chord"), seconds=1 + smoke_tasks.timeout)
    assert total == 12, f"a chord that sums 0+0, 1+1, 2+2 and 3+3 returned {total!r} instead of 12"


def test_a_countdown_task_arrives_and_not_early(
    smoke_tasks: SmokeTasks, probe_tasks: ProbeTasks, stack: Stack
) -> None:
    """A countdown task arrives, and not early."""
    plain, later = smoke_tasks.get("stamp"), smoke_tasks.get("countdown")
    # The worker's clock may differ from the controller's: the plain task shows by how much at most.
    ahead = probe_tasks.answer(plain, seconds=smoke_tasks.timeout) - plain.sent
    waited = probe_tasks.answer(later, seconds=COUNTDOWN + smoke_tasks.timeout) - later.sent
    if waited < COUNTDOWN - max(0.05, -ahead) - 0.05:
        raise Broken(
            f"a task with countdown {COUNTDOWN} s ran after {waited:.2f} s", service=stack.broker.service
        )
    assert waited < COUNTDOWN + 3 + smoke_tasks.delay + abs(ahead), (
        f"a task with countdown {COUNTDOWN} s ran only after {waited:.1f} s"
    )
