"""Collects what shows whether the work flows: what each worker takes, and a developer's own queues."""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import replace

from ...checks.limits import SHORT
from ...outcomes import stranded, workers
from ...outcomes.record import HOUR
from ...redis import queues
from ...redis.client import NotReady, Refused, Session
from ...stack.broker_figures import BrokerAnswer, Queue
from ...stack.default_logins import GUEST_VHOST
from ...stack.model import App
from ..sections.work import FlowRecord, RunningTask, Stray, WorkerLoad
from . import rabbitmq_figures, redis
from .question import Chosen, Question


def collect(question: Question, broker: BrokerAnswer, *, everywhere: bool) -> dict[str, FlowRecord]:
    """Read each application's workers from its record, and with `everywhere` also the virtual host `/`.

    A project that has only the servers may use another place than the stack gave it. The queues of that place
    then replace those of its virtual host in `broker`.
    """
    found: dict[str, FlowRecord] = {}
    for app in question.stack.apps:
        found[app.name] = record = FlowRecord(is_starting=app.name in question.starting)
        with suppress(NotReady, Refused), redis.master(question) as session:
            every: list[workers.Worker] = []
            if app.task_outcomes:
                session.call("SELECT", str(app.db))
                every = workers.every(session, now := time.time())
                record.workers = loads(every, now)
                recent = sorted((one for one in every if now - one.time < SHORT), key=lambda one: one.time)
                record.backlogs = {one.name: one.backlog for one in recent if one.backlog}
            steps = sum(one.consumer_steps for one in every if one.is_alive(time.time()))
            _count_in_redis(session, question, app, broker, record, steps)
            _find_stranded(session, question, app, every, record)
        if everywhere and question.stack.brokers:
            _count_in_rabbitmq(question, app, broker, record)
    return found


def loads(recorded: list[workers.Worker], now: float) -> list[WorkerLoad]:
    """Describe what each of the `recorded` workers does, if it says which queues it takes.

    A silent worker is frozen, or was killed. It is left out once another has its queues, or after an hour.
    """
    found: list[WorkerLoad] = []
    taken = {name for one in recorded if one.is_alive(now) for name in one.queues or ()}
    for worker in (one for one in recorded if one.queues is not None and not one.has_stopped):
        since, is_silent = max(0.0, now - worker.time), not worker.is_alive(now)
        if is_silent and (since > HOUR or taken.issuperset(worker.queues or ())):
            continue
        running = sorted(
            (age + since, task)
            for task, runs in worker.tasks.items()
            for age, number in runs.running
            for _ in range(number)
        )
        ends = (run.start + run.seconds for runs in worker.tasks.values() for run in runs.latest)
        quiet = since + worker.time - max([worker.started, *ends])
        found.append(
            WorkerLoad(
                name=worker.name,
                queues=list(worker.queues or ()),
                processes=worker.processes,
                reserved=0 if is_silent else worker.reserved,
                is_silent=is_silent,
                running=[RunningTask(task, seconds) for seconds, task in reversed(running)],
                age=since + worker.time - worker.started,
                quiet=min([quiet, *(seconds for seconds, _ in running)]),
            )
        )
    return found


def _count_in_redis(
    session: Session, question: Question, app: App, broker: BrokerAnswer, record: FlowRecord, steps: int
) -> None:
    """Count the workers that wait in the application's Redis broker, and a developer's queues there.

    Redis does not tell which queues a client waits for: a developer's workers do, in their record.
    `steps` is the number of consumer steps in the recorded workers.
    """
    chosen = question.chosen_by(app)
    if chosen.database is None:
        return
    session.call("SELECT", str(chosen.database))
    clients: int | None = None
    with suppress(Refused):  # the account of a managed Redis may not list clients
        record.readers = clients = queues.count_readers(session, chosen.database, steps)
    if not app.servers_only:
        listed = broker.queues_of(app.vhost).values()
        names = (one.name for one in listed if one.ready)
        ages = {name: queues.oldest_age(session, chosen.client.lists(name)) for name in names}
        record.oldest = {name: age for name, age in ages.items() if age is not None}
        if clients == 0 and app.task_outcomes and not record.workers:
            # Without a worker, the idle connections that have no name are Flower's.
            # A silent worker still counts: its task may hold the GIL.
            _replace(app, broker, [replace(one, consumers=0) for one in listed], record, is_stray=False)
        return
    recorded = [worker for worker in record.workers if not worker.is_silent]
    taken = [name for worker in recorded for name in worker.queues]
    # Without a record each client may be a worker of any queue; without the clients too, one is assumed.
    strangers = int(not app.task_outcomes) if clients is None else max(0, clients - len(recorded))
    held, broker.delayed[app.vhost] = queues.unacknowledged(session, chosen.client.held)
    own = [
        Queue(
            app.vhost,
            name,
            ready=queues.length(session, chosen.client, name),
            unacknowledged=held.get(name, 0),
            consumers=taken.count(name) + strangers or int(name in held and not recorded),
        )
        for name in _own_queues(chosen, record)
    ]
    _replace(app, broker, own, record, is_stray=question.stack.has_amqp)


def _find_stranded(
    session: Session, question: Question, app: App, recorded: list[workers.Worker], record: FlowRecord
) -> None:
    """Note the tasks that killed workers have left in the application's Redis broker."""
    chosen, now = question.chosen_by(app), time.time()
    if chosen.database is None:
        return
    found = stranded.find(session, question.stack, app, (chosen.database, chosen.client), now)
    own = [one for one in found if not app.servers_only or one.queue in _own_queues(chosen, record)]
    record.stranded = stranded.by_queue(own, recorded, now)


def _count_in_rabbitmq(question: Question, app: App, broker: BrokerAnswer, record: FlowRecord) -> None:
    """Count a project's queues in the virtual host `/`, which the default logins open to every program."""
    stack, chosen = question.stack, question.chosen_by(app)
    end = (question.own_broker or stack.endpoints).management
    if not (stack.default_logins and end) or app.vhost == GUEST_VHOST or chosen.vhost != GUEST_VHOST:
        return
    try:
        api = question.management(end, "monitor", rabbitmq_figures.TIMEOUT)
        found = rabbitmq_figures.by_api(api, [GUEST_VHOST]).queues or ()
    except rabbitmq_figures.NoAnswer as error:
        record.unseen[f"the queues of the virtual host `{GUEST_VHOST}`"] = str(error)
        return
    own = _own_queues(chosen, record)
    moved = [replace(queue, vhost=app.vhost) for queue in found if queue.name in own]
    _replace(app, broker, moved, record, is_stray=True)


def _own_queues(chosen: Chosen, record: FlowRecord) -> list[str]:
    """The queues that a project's code names, its processes have sent to, or its workers take.

    Any other may be another application's, whatever its name and its tasks.
    """
    taken = (name for worker in record.workers for name in worker.queues)
    return list(dict.fromkeys([*chosen.queues, *taken]))


def _replace(app: App, broker: BrokerAnswer, own: list[Queue], record: FlowRecord, *, is_stray: bool) -> None:
    """Make `own` the application's queues in `broker`. If the former ones are in another place, `is_stray`
    keeps those in which tasks wait.
    """
    former = broker.queues_of(app.vhost).values()
    broker.queues = [*(queue for queue in broker.queues or () if queue.vhost != app.vhost), *own]
    broker.consumers = broker.consumers and [one for one in broker.consumers if one.vhost != app.vhost]
    record.strays = [
        Stray(f"the virtual host `{app.vhost}`", queue.name, queue.ready)
        for queue in former
        if is_stray
        and queue.name != app.dead_letters
        and queue.ready
        and not queue.consumers
        and queue.for_tasks
    ]
