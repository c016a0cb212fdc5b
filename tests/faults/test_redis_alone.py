"""Redis as the only server under a steady stream of tasks: every confirmed one ends, whatever is killed.

The two exceptions are the manual's. Celery takes a task from the queue before it notes that it holds it, so
the task that a worker is just receiving is dropped when the worker or Redis goes away in between. And it
rejects a task whose retry it cannot send.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

import pytest

from tests.faults.client import DECISIONS, stream
from tests.faults.cluster import ENDED, QUEUE, Cluster
from tests.faults.figures import figures
from tests.support.docker import docker
from tests.support.service import HostService
from tests.support.ssh import site
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

ENV, NODE, CLIENT = "faults", "node1", "client"
# After so many seconds another worker gets what a killed one held. The stack's own are for its longest task.
VISIBILITY, SILENT = 20, 3
# Seconds between two of kombu's searches for unacknowledged tasks whose visibility timeout is over.
SEARCH = 100
# With more tasks than this in the queue, the worker has stopped asking for them.
BACKLOG = 50
WORKER, REDIS = "stack-worker-default", "redis-server"
DATABASE, HELD, NOWHERE = "15", "unacked", "nowhere"
# The worker's log line for a task whose retry was not sent because Redis was down or starting.
NOT_RETRIED = re.compile(r"\.once\[(\S+)\] reject requeue=False: .*(?:Connection|Redis is loading)")
# Lua that returns the key that has a task: its queue, or the hash of the tasks that workers hold.
FIND = f"""
for _, key in ipairs(redis.call('KEYS', '*')) do
  local kind, messages = redis.call('TYPE', key).ok, {{}}
  if kind == 'list' then messages = redis.call('LRANGE', key, 0, -1) end
  if kind == 'hash' then messages = redis.call('HVALS', key) end
  for _, message in ipairs(messages) do
    if string.find(message, ARGV[1], 1, true) then return key end
  end
end
return '{NOWHERE}'
"""


@dataclass
class Alone(Cluster):
    """One host with everything but the client.

    `may_drop` is how many tasks the present fault may cost, `dropped` has those that earlier ones did.
    """

    may_drop: int = 0
    dropped: set[str] = field(default_factory=set)

    def broker(self, *words: str) -> str:
        return self.redis(NODE, "-n", DATABASE, *words).strip()

    def check_whole(self) -> bool:
        assert "PONG" in self.redis(NODE, "ping")
        assert time.monotonic() - max(self.books().ticks)[0] < SILENT
        return True

    def wait_ended(self, until: float) -> None:
        """Wait until every task that was confirmed before `until` has ended, but for `may_drop` of them."""

        def ended() -> bool:
            rejections = self.host(NODE).run(f"journalctl -u {WORKER} -o cat -g ' reject '", check=False).out
            self.dropped.update(NOT_RETRIED.findall(rejections))
            lost = [task for task in self.lost_before(until) if task not in self.dropped]
            places = {task: self.broker("eval", FIND, "0", task) for task in lost[:3]}
            # The books are read again: a task that left Redis meanwhile has begun.
            started = self.books().started
            begun = [task for task in places if started.get(task)]
            said = f"{len(lost)} tasks have not ended, {self.may_drop} may be dropped; in Redis: {places}"
            assert len(lost) <= self.may_drop and set(places.values()) <= {NOWHERE}, said
            assert not begun, f"a worker had begun {begun}, and Redis has it no more"
            self.dropped.update(lost)
            return True

        try:
            wait_until(ended, VISIBILITY + SEARCH + ENDED, "what was confirmed has ended", every=1)
        finally:
            self.may_drop = 0


class Case(NamedTuple):
    """A fault, and how many tasks it may cost: one if it can interrupt a worker that receives a task."""

    strike: Callable[[Alone], object]
    may_drop: int


def signal(name: str, service: str) -> Callable[[Alone], object]:
    return lambda alone: HostService(alone.host(NODE), service).signal(name)


def signal_children(alone: Alone, name: str) -> None:
    host = alone.host(NODE)
    host.run(f"pkill -{name} -P {HostService(host, WORKER).pid()}")


def wait_for_backlog(alone: Alone) -> None:
    wait_until(lambda: int(alone.broker("llen", QUEUE)) > BACKLOG, 60, "the worker takes no more tasks")


def kill_holding_worker(alone: Alone) -> None:
    signal_children(alone, "STOP")
    wait_for_backlog(alone)
    assert int(alone.broker("hlen", HELD)) > 0
    signal("KILL", WORKER)(alone)


def kill_receiving_worker(alone: Alone) -> None:
    signal("STOP", WORKER)(alone)
    wait_for_backlog(alone)
    signal("KILL", WORKER)(alone)


def kill_container(alone: Alone) -> None:
    host = alone.host(NODE)
    docker("kill", host.name)
    docker("start", host.name)
    host.wait_booted()


def restart(service: str) -> Callable[[Alone], object]:
    return lambda alone: HostService(alone.host(NODE), service).restart()


CASES = {
    "kill -9 of Redis": Case(signal("KILL", REDIS), may_drop=1),
    "kill -9 of a worker's children": Case(lambda alone: signal_children(alone, "KILL"), may_drop=0),
    "kill -9 of a worker that holds tasks": Case(kill_holding_worker, may_drop=0),
    "kill -9 of a worker that receives a task": Case(kill_receiving_worker, may_drop=1),
    "a worker is restarted": Case(restart(WORKER), may_drop=0),
    "Redis is restarted": Case(restart(REDIS), may_drop=1),
    "the container is killed": Case(kill_container, may_drop=1),
}


@pytest.fixture(scope="module")
def alone() -> Iterator[Alone]:
    with site("trixie", [NODE, CLIENT], label="redis-faults") as built:
        groups = {group: [NODE] for group in ("backends", "workers", "scheduler")} | {"dashboard": [CLIENT]}
        children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
        built.write(f"inventory/{ENV}.yml", json.dumps({"all": {"children": {ENV: {"children": children}}}}))
        found = Alone(built, ENV, (NODE,), CLIENT)
        environment = {"LEDGER_REPLICAS": 0, "LEDGER_VISIBILITY": VISIBILITY}
        known = {**DECISIONS["stack_app_environment"], **environment}
        found.decide(**{**DECISIONS, "stack_broker": "redis", "stack_app_environment": known})
        for host in built.targets.values():
            host.run("install -d -o celery -g celery -m 0750 /srv/ledger")
        with stream(built, CLIENT):
            yield found


@pytest.mark.parametrize("name", CASES)
def test_what_redis_took_ends(
    alone: Alone, name: str, record_property: Callable[[str, object], None]
) -> None:
    alone.may_drop = CASES[name].may_drop
    with alone.fault(name):
        CASES[name].strike(alone)
    record_property("fault", (name, *figures(alone.ledger, alone.faults[-1]).cells()))


def test_every_task_had_its_effect_once(alone: Alone) -> None:
    ledger = alone.close_books()
    assert len(ledger.effects) > 100
    assert ledger.wrong_in_effect() == []
