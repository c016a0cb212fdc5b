"""Workers and a broker on a simulated clock, whose tasks go through the real record and the real checks."""

from __future__ import annotations

import importlib
import json
import math
import sys
import time
from collections import defaultdict, deque
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from itertools import count
from types import SimpleNamespace

from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import flow, tasks
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import unfinished
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import BrokerAnswer

from rabbitry.stack.model import Stack
from tests.support.celery_faults.library import LIB
from tests.unit.shared.evidence.quick import EMPTY, NOW, PORT, quick, service
from tests.unit.shared.evidence.typed import built, overview_of
from tests.unit.shared.servers.fake_record import FakeRedis
from tests.unit.shared.stack.stack_document import SECRETS, document

PREFETCH, VISIBILITY_TIMEOUT, HANGS = 4, 5400, math.inf


@dataclass(frozen=True)
class Run:
    """What one run does: its seconds, Celery's state at its end, and the countdown of a retry."""

    seconds: float = 0.01
    state: str = "SUCCESS"
    exception: str = ""
    countdown: float = 1.0


@dataclass(eq=False)
class Message:
    """A message, with what the record reads of Celery's request for it. `code` returns its Run."""

    id: str
    name: str
    queue: str
    code: object
    task: object
    request_dict: dict
    eta: datetime | None = None
    time_start: float | None = None
    acknowledged: bool = False
    message: object = field(default_factory=lambda: SimpleNamespace(channel=None))

    @property
    def delivery_info(self):
        return {"routing_key": self.queue}

    @property
    def due(self):
        return self.eta.timestamp() if self.eta else 0.0

    def as_stored(self):
        headers = {"id": self.id, "task": self.name, "eta": self.eta and self.eta.isoformat()}
        return {"headers": {**headers, **self.request_dict}}


class Redis(FakeRedis):
    """The record's Redis, which also has the queues and clients of `site`."""

    def __init__(self, site):
        super().__init__()
        self.site, self.has_names = site, True

    def client(self, _):
        names = [*(one.node for one in self.site.consumers for _ in (one, *one.steps)), *self.site.strangers]
        line = "addr=h:{} name={} age=60 idle=0 flags=b db=15 cmd=brpop"
        return "\n".join(line.format(port, name * self.has_names) for port, name in enumerate(names))

    def lindex(self, key, _):
        return json.dumps(self.site.queues[key][0].as_stored()) if self.site.queues.get(key) else None


class Worker:
    """A worker with the pool `prefork`. One that `is_solo` notices nothing while it runs a task."""

    def __init__(self, site, name, queues, processes, release, is_solo=False):
        self.site, self.name, self.node, self.release = site, name, f"{name}@web1", release
        self.declared, self.processes, self.is_solo, self.pid = queues, processes, is_solo, next(site.numbers)
        self.scheduled, self.reserved, self.running, self.begun = [], deque(), {}, set()
        self.is_frozen = self.has_frozen_pool = self.is_stopping = False
        self.next_turn = defaultdict(float)
        channel = SimpleNamespace(visibility_timeout=VISIBILITY_TIMEOUT) if site.is_redis else "channel"
        listed = [SimpleNamespace(name=queue, routing_key=queue) for queue in queues]
        self.consumer = SimpleNamespace(queues=listed, channel=channel)
        controller = SimpleNamespace(pool_cls=object, concurrency=processes)
        self.steps = []
        controller.consumer = SimpleNamespace(task_consumer=self.consumer, steps=self.steps)
        app = SimpleNamespace(amqp=SimpleNamespace(queues={}))
        self.collector = site.lib.Collector(app, self.node, controller)
        self.tally = self.collector.tally
        self.tally.release, self.tally.venv, self.tally.begun.process["pid"] = release, "v", self.pid
        self.collector.waits.inherit(
            site.redis.hget(site.lib.rabbitry_record.workers_key(self.tally), self.node)
        )
        site.workers.append(self)
        self.collector.search()
        self.write()

    @property
    def queues(self):
        return [queue.name for queue in self.consumer.queues]

    @property
    def held(self):
        """The messages that it has not acknowledged."""
        return [*self.scheduled, *self.reserved, *(one for one in self.running if one.task.acks_late)]

    def work(self, until):
        """Receive, begin and end tasks from the site's time until a later one."""
        while True:
            self._receive()
            self._begin()
            message = min(self.running, key=lambda one: self.running[one][0], default=None)
            if not message or self.running[message][0] > until:
                return
            self.site.now, run = self.running.pop(message)
            self.site.acknowledge(message)
            cause = {"exception": run.exception, "message": "no", "traceback": ""} if run.exception else None
            self.tally.add(message.name, message.id, 0, run.state, None, run.seconds, cause)
            if run.state == "RETRY":
                self.site.retry(message, run.countdown)

    def _receive(self):
        for queue in (self.site.queues[name] for name in self.queues if not self.is_stopping):
            while queue and len(self.held) - len(self.scheduled) < PREFETCH * self.processes:
                message = self.site.take(queue)
                message.message.channel = self.consumer.channel
                self.collector.waits.receive(message)
                (self.scheduled if message.eta else self.reserved).append(message)
        if not (self.is_solo and self.running):
            self.reserved += [one for one in self.scheduled if one.due <= self.site.now]
            self.scheduled = [one for one in self.scheduled if one.due > self.site.now]

    def _begin(self):
        while self.reserved and len(self.running) < self.processes:
            message, now = self.reserved[0], self.site.now
            if self.has_frozen_pool or self.is_stopping or now < self.next_turn[message.name]:
                return
            self.next_turn[message.name], message.time_start = now + message.task.rate_limit, now
            run = message.code(self, self.reserved.popleft())
            self.running[message] = now + run.seconds, run
            self.begun.add(message.name)
            if not message.task.acks_late:
                self.site.acknowledge(message)

    def write(self):
        lib = self.site.lib
        lib.active_requests, lib.reserved_requests = set(self.running), set(self.reserved)
        lib.state = SimpleNamespace(should_stop=0 if self.is_stopping else None)
        self.collector.note_running()
        self.collector.write()

    def give_back(self):
        for message in reversed(self.held):
            self.site.acknowledge(message)
            self.site.queues[message.queue].appendleft(message)
        self.scheduled, self.reserved = [], deque()

    def stop(self):
        """Shut down warmly, after the running tasks."""
        self.is_stopping = True
        while self.running:
            self.site.pause(1)
        self.give_back()
        self.tally.runs.has_stopped = True
        self.write()
        self.site.workers.remove(self)

    def kill(self):
        """RabbitMQ notices that, and Redis does not."""
        if not self.site.is_redis:
            self.give_back()
        self.site.workers.remove(self)

    def successor(self, release=""):
        return Worker(self.site, self.name, self.declared, self.processes, release or self.release)


class Site:
    """An application with its broker. Time passes only in `pause`, which also stands in for `time.sleep`."""

    def __init__(self, monkeypatch, broker="redis"):
        self.now, self.is_redis, self.numbers = NOW, broker == "redis", count(1)
        self.redis, self.queues, self.workers, self.strangers = Redis(self), defaultdict(deque), [], []
        self.alerts, self.longest_task, self.tells_when_sent = {}, 300, True
        monkeypatch.syspath_prepend(LIB)
        monkeypatch.setattr(sys, "dont_write_bytecode", True)
        self.lib = importlib.import_module("rabbitry_collector")
        for name in ("active_requests", "reserved_requests", "state"):
            monkeypatch.setattr(self.lib, name, getattr(self.lib, name))
        monkeypatch.setattr(self.lib.rabbitry_call, "client", lambda _: self.redis)
        monkeypatch.setattr(self.lib.rabbitry_call, "complain", self._raise)
        for module in (unfinished, sys.modules["rabbitry_unfinished"]):
            monkeypatch.setattr(module, "process_runs", self._process_runs)
        monkeypatch.setattr(flow.redis, "master", lambda _: nullcontext(self.redis))
        monkeypatch.setattr(tasks.schedule, "read", lambda *_: None)
        clock = SimpleNamespace(time=lambda: self.now, monotonic=lambda: self.now, sleep=self.pause)
        for name, module in list(sys.modules.items()):
            if name.startswith(("rabbitry", "ansible_collections.")) and vars(module).get("time") is time:
                monkeypatch.setattr(module, "time", clock)

    @staticmethod
    def _raise(error):
        raise error

    def _process_runs(self, _space, pid, _born):
        return any(one.pid == pid for one in self.workers)

    @property
    def consumers(self):
        return [one for one in self.workers if one.queues]

    def start(self, name="w0", queues=("celery",), processes=1, release="a", **options):
        return Worker(self, name, queues, processes, release, **options)

    def send(self, number=1, run=None, task="shop.work", queue="celery", countdown=0, **options):
        """Send messages; `run` is a Run, or a function of the worker and the message that returns one."""
        code = run if callable(run) else lambda *_: run or Run()
        kind = SimpleNamespace(**{"acks_late": False, "rate_limit": 0, **options})
        sent = [Message(f"id-{next(self.numbers)}", task, queue, code, kind, {}) for _ in range(number)]
        for message in sent:
            self._publish(message, countdown)
        return sent

    def retry(self, message, countdown):
        retries = message.request_dict.get("retries", 0) + 1
        self._publish(replace(message, time_start=None, request_dict={"retries": retries}), countdown)

    def _publish(self, message, countdown):
        message.eta = datetime.fromtimestamp(self.now + countdown, UTC) if countdown else None
        message.request_dict |= {"rabbitry_sent": self.now} if self.tells_when_sent else {}
        self.queues[message.queue].append(message)

    def take(self, queue):
        message = queue.popleft()
        if self.is_redis:
            self.redis.hset("unacked", str(id(message)), json.dumps([message.as_stored(), "", message.queue]))
            self.redis.zadd("unacked_index", {str(id(message)): self.now})
        return message

    def acknowledge(self, message):
        for key in ("unacked", "unacked_index"):
            self.redis.hdel(key, str(id(message)))

    def pause(self, seconds):
        """Let the workers work; each writes its record at the full seconds."""
        end = self.now + seconds
        while self.now < end:
            since, until = self.now, min(end, math.floor(self.now) + 1)
            for worker in (one for one in self.workers if not one.is_frozen):
                self.now = since
                worker.work(until)
                self.now = until
                if until % 1 == 0:
                    worker.write()
            self.now = until

    def stack(self):
        plan = document() | {"alerts": self.alerts}
        workers = [
            {"name": one.name, "service": f"stack-worker-{one.name}", "queues": list(one.declared)}
            for one in self.workers
        ]
        plan["apps"][0] |= {
            "workers": [{**one, "host": "localhost", "concurrency": 1} for one in workers],
            "queues": sorted({queue for one in workers for queue in one["queues"]}),
            "longest_task": self.longest_task,
            "beat": None,
            "flower": None,
            "broker_db": 15,
        }
        names = ["redis-server", *(one["service"] for one in workers)]
        if self.is_redis:
            plan["brokers"] = []
            plan["broker"] = {"name": "Redis", "service": "redis-server"}
            plan["endpoints"] |= {"amqp": None, "management": None}
        else:
            names.append("rabbitmq-server")
        plan["hosts"][0]["services"] = [{"name": name, "description": name} for name in names]
        return Stack.from_data(plan)

    def _broker(self, stack):
        takers = [(queue, PORT + one.pid) for one in self.workers for queue in one.queues]
        takers += [("celery", 0) for _ in self.strangers if not self.is_redis]
        held = [message.queue for one in self.workers for message in one.held if message.due <= self.now]
        queues = [
            {**EMPTY, "name": name, "ready": len(self.queues[name]), "unacknowledged": held.count(name)}
            | {"consumers": sum(queue == name for queue, _ in takers)}
            for name in sorted({*stack.app.queues, *self.queues, "rabbitry.ticks", "tasks.dead"})
        ]
        consumers = [{"vhost": "app", "queue": queue, "peer": peer} for queue, peer in takers]
        return {"alarms": [], "nodes": [], "queues": queues, "consumers": consumers}

    def status(self):
        """Return the Overview that `status` would print now."""
        stack = self.stack()
        question, answer = Question(stack, SECRETS, "localhost"), built(BrokerAnswer, self._broker(stack))
        parts = {"flow": flow.collect(question, answer, everywhere=False), "work": tasks.collect(question)}
        state = quick(self.now - NOW, answer=from_json.as_data(answer), **from_json.as_data(parts))
        state["services"] |= {
            f"stack-worker-{one.name}": service(since=one.tally.runs.started, **{"from": [PORT + one.pid]})
            for one in self.workers
        }
        overview = overview_of(stack, {"localhost": state})
        assert all(what.startswith("the wait") for what in overview.unseen), overview.unseen
        return overview

    def findings(self):
        return sorted(finding.slug.removeprefix("celery/") for finding in self.status().findings)

    def first_line(self):
        overview = self.status()
        return overview.verdict(len(overview.findings)).line
