"""Checks of beat."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import TICKS

from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.doctor import beats
from rabbitry.servers.check_result import Broken, NotTried
from rabbitry.servers.clients import Clients
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.model import Stack

# Seconds that a tick may be late, and that are added to the wait for another one.
LATE = 3.0
MARGIN = 0.8


@pytest.mark.smoke_check(deadline=20.0, needs=("broker", "publishing", "redis"))
def test_beat_ticks_in_time_and_is_the_only_one(
    smoke_tasks: SmokeTasks, clients: Clients, stack: Stack
) -> None:
    """Beat ticks in time, and is the only one."""
    if stack.app.beat is None:
        pytest.skip("this stack has no beat")
    beat, redis = stack.app.beat, clients.redis()
    smoke_tasks.send()
    late = beat.tick + LATE + smoke_tasks.slack
    start = redis.time()[0] - smoke_tasks.age

    def ticks() -> list[dict[str, Any]]:
        return [json.loads(each) for each in redis.lrange(TICKS, 0, -1)]

    def patience() -> Deadline:
        return Deadline(max(0.0, late - smoke_tasks.age))

    def is_alive() -> bool:
        """Whether beat has ticked since the start, or its next tick is not due yet and its process works."""
        seen = ticks()
        return bool(senders(seen, start)) or any(
            map(beats.is_at_work, senders(seen, start + smoke_tasks.age - beat.tick - MARGIN))
        )

    if not until(is_alive, patience()):
        queue = smoke_tasks.queues[0]
        # A worker whose prefetch is taken receives no ticks.
        smoke_tasks.need_free(queue)
        if not smoke_tasks.answered(queue):
            raise NotTried(f"no worker answers from queue {queue}, so ticks cannot be seen")
        last = max((tick["time"] for tick in ticks()), default=None)
        detail = "it never has" if last is None else f"the last tick is {time.time() - last:.0f} s old"
        raise Broken(f"{beat.service} has not ticked within {late:.0f} s: {detail}", service=beat.service)
    # Every beat sends its first tick when it starts.
    if len(senders(ticks(), start - beat.tick - MARGIN)) == 1:
        return
    # There are two beats, or one that was restarted: in that case only one process sends the next tick.
    mark = redis.time()[0]
    until(lambda: len(senders(ticks(), mark)) > 1, Deadline(beat.tick + MARGIN + smoke_tasks.slowness))
    both = senders(ticks(), mark)
    if len(both) > 1:
        raise Broken(f"{len(both)} beats are ticking: {' and '.join(sorted(both))}", service=beat.service)


@pytest.mark.smoke_check(deadline=12.0)
def test_no_other_beat_of_the_application_runs(stack: Stack, connections: list[Connection]) -> None:
    """No other beat of the application runs.

    A beat that was started by hand sends every scheduled task a second time, but not Rabbitry's tick.
    """
    if stack.app.beat is None:
        pytest.skip("this stack has no beat")
    found = connect.at_once(connections, beats.running)
    seen = [(one, running) for one, running in zip(connections, found, strict=True) if running is not None]
    if not seen:
        pytest.skip("the processes of the hosts cannot be seen from here")
    for connection, running in seen:
        for pid in beats.beats(running, stack.app.module):
            where, look = connection.by_hand(f"ps -fp {pid}; sudo kill {pid}")
            raise Broken(
                f"another beat of `{stack.app.module}` runs beside {stack.app.beat.service}: "
                f"process {pid}{where}",
                service=stack.app.beat.service,
                hint=look,
            )


def senders(ticks: list[dict[str, Any]], since: float) -> set[str]:
    """The processes that sent a tick after a point in time."""
    return {str(tick["origin"]) for tick in ticks if tick["time"] >= since}
