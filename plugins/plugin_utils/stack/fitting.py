"""Fits an application's queues, workers and timeouts to the report of its trial import.

The order is the same for each value: what the inventory sets for a worker, then the application's own
settings, then the inventory's variables for the application, then Celery's default.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import cast

from ...module_utils.releases.shell_environment import OPEN_FILES
from ...module_utils.stack.model_settings import is_own_backend, replaced_backend
from ..schema.app_types import App, DeclaredApp
from ..schema.stack_types import Worker
from ..schema.value_types import Definition
from .application_facts import AppFacts
from .application_report import Binding, Queue, Report
from .brokers import RABBITMQ
from .celery_settings import unacknowledged_seconds
from .celery_topology import EVENTS_EXCHANGE, exact_keys
from .celery_versions import NEWEST, SETS, WITH_QUORUM, fitting_set, has_celery_before
from .celery_workers import POOLS
from .loader_variables import CELERY, STACK

# Seconds of the longest task and of the longest countdown, where the inventory names none.
LONGEST_TASK, LONGEST_COUNTDOWN = 300, 3600
# Processes of a worker in a container, whose memory is limited, and with the defaults `stack`.
CONCURRENCY = 2
# Seconds. Celery limits neither tasks nor countdowns, and RabbitMQ ends a worker that holds one for longer.
YEAR = 366 * 24 * 3600
# Workers of an application above which gossip is off; docs/figures.md has its cost.
MOST_WITH_GOSSIP = 50
# Where Celery sends a task if no setting names another queue.
PLAIN_QUEUE = "celery"
# The stack's exchange, where the application has another one of its usual name.
SPARE_EXCHANGE = "rabbitry"


@dataclass(frozen=True, kw_only=True)
class Surroundings:
    """The properties of the stack that affect an application's queues and workers: the kind of broker,
    whether that is a cluster or managed, and whether the stack runs in containers.
    """

    broker: str = RABBITMQ
    """A kind of brokers.py beside this file."""
    is_clustered: bool = False
    is_managed: bool = False
    is_contained: bool = False
    open_files: int = OPEN_FILES
    worker_hosts: int = 1


def fit_app(app: DeclaredApp, facts: AppFacts, around: Surroundings) -> App:
    """Return the application with its queues, workers and timeouts filled in from `facts`, which hold what
    importing its code has shown.
    """
    report = Report.of(facts.get("report") or {})
    defaults = app["defaults"] or facts.get("defaults") or CELERY
    celery_set = app["celery_set"] or facts.get("celery_set") or NEWEST
    celery_set = fitting_set(facts["pins"], app["celery_set"] or "") if "pins" in facts else celery_set
    is_unflushed = facts.get("needs_quorum") and around.broker == RABBITMQ and not around.is_managed
    wants_quorum = around.is_clustered or bool(is_unflushed)
    offered = app["queue_type"] or _queue_type(facts, celery_set, around, wants_quorum)
    # A cluster that is down to one broker keeps its queues, which may have tasks.
    wants_type = app["queue_type"] or wants_quorum or facts.get("has_quorum")
    is_imposed = defaults == STACK or (wants_type and around.broker == RABBITMQ)
    imposed = offered if is_imposed else ""
    # Until its first import only the sample is known to take stack_settings.
    types = [queue.type for queue in report.queues.values()] or [offered if app["source"] == "" else ""]
    exchanges = {
        (binding.exchange, binding.type) for queue in report.queues.values() for binding in queue.bindings
    }
    is_taken = any(name == app["exchange"] and kind != "topic" for name, kind in exchanges)
    result: App = {
        # The functions below, and the caller, add the other keys.
        **cast(App, app),
        "defaults": defaults,
        "limits_dead_letters": facts.get("limits_dead_letters", True),
        "celery_set": celery_set,
        "results": _results(app, report),
        "own_results": app["results"] == "auto",
        "own_set": not app["celery_set"],
        "own_queues": app["queues"] == [],
        "own_type": not app["queue_type"],
        "offered_type": offered,
        "imposed_type": imposed,
        "queue_type": imposed or ("quorum" if "quorum" in types else "classic"),
        "exchange": SPARE_EXCHANGE if is_taken else app["exchange"],
        "event_exchange": report.settings.get("event_exchange") or EVENTS_EXCHANGE,
    }
    result = _with_timeouts(result, report, facts.get("limit_before", 0))
    if app["queues"] is None or app["workers"] is None:
        # The value was invalid, which preflight reports.
        return {**result, "declared": {}, "exact_keys": [], "also_declared": [], "own_bindings": []}
    known = {name: Queue.of(queue) for name, queue in (facts.get("queues") or {}).items()}
    result = _with_queues(result, known, report, around.broker)
    workers = [_worker(worker, defaults, report, around) for worker in result["workers"]]
    # Each host counts as this one: to ask every host for its workers would also grow with their square.
    if len(workers) * around.worker_hosts > MOST_WITH_GOSSIP:
        workers = [{**worker, "gossip": bool(worker.get("gossip"))} for worker in workers]
    return {**result, "workers": workers}


def _queue_type(facts: AppFacts, celery_set: str, around: Surroundings, wants_quorum: bool) -> str:
    """Return the type of an application's queues where the inventory names none.

    Classic queues that it was given stay, also if it `wants_quorum`: running senders and workers declare
    their queues with that type.
    """
    if has_celery_before(facts.get("pins", {}), WITH_QUORUM):
        # Preflight refuses this Celery for quorum queues, so that they do not lose their copies unasked.
        has_copies = facts.get("has_quorum") and (around.is_clustered or not wants_quorum)
        return "quorum" if has_copies and around.broker == RABBITMQ else "classic"
    if wants_quorum:
        return "classic" if facts.get("has_classic") else "quorum"
    return "quorum" if facts.get("has_quorum") else SETS.get(celery_set, SETS[NEWEST])["queue_type"]


def _results(app: DeclaredApp, report: Report) -> str:
    """Return where an application's task results are stored: "redis" for the stack's Redis, or "settings" for
    a backend that its own Celery settings name.
    """
    if app["results"] != "auto":
        return app["results"]
    backend = replaced_backend(report.added) or report.says("result_backend")
    return "settings" if is_own_backend(backend) else "redis"


def vhost_type(app: App) -> Definition:
    """Return the keys that set the default queue type in the definition of an application's virtual host; {}
    if it needs none.

    A sender without the stack's loader names no type, and RabbitMQ would refuse it at a quorum queue.
    """
    if app["defaults"] != CELERY or not app["imposed_type"]:
        return {}
    is_typed = all("x-queue-type" in queue["arguments"] for queue in app["declared"].values())
    return {"default_queue_type": app["imposed_type"] if is_typed else "classic", "may_keep_type": True}


def asked_countdown(app: App) -> int:
    """Return the application's longest countdown in seconds, or 0 if that is the default value, so that the
    default does not change RabbitMQ's timeout and restart it.
    """
    countdown = int(app["longest_countdown"] or 0)
    return 0 if countdown == LONGEST_COUNTDOWN else countdown


def _with_timeouts(app: App, report: Report, limit_before: int) -> App:
    asked = int(app["longest_task"] or LONGEST_TASK)
    is_limited = bool(app["longest_task"]) or app["defaults"] == STACK
    has_own = any(not limit.task for limit in report.limits)
    of_workers = [int(worker.get("time_limit") or 0) for worker in app["workers"] or ()]
    longest = max(asked, report.longest_task, limit_before, *of_workers)
    reserved = max(1, int(report.says("worker_prefetch_multiplier") or 0), int(app["prefetch"] or 0))
    held = unacknowledged_seconds(longest, reserved, asked_countdown(app))
    return {
        **app,
        "longest_task": longest,
        "asked_longest_task": asked,
        "time_limit": asked if is_limited and not has_own else 0,
        "reserved": reserved,
        "consumer_timeout": held if app["defaults"] == STACK else max(held, YEAR),
    }


def _with_queues(app: App, known: Mapping[str, Queue], report: Report, broker: str) -> App:
    """Return the application with its queues, bindings and each worker's queues filled in; `known` are the
    queues that importing its code has shown.

    A worker's `also` are the queues that it consumes beside its `queues`: no probe is sent to them.
    """
    workers, follows_celery = app["workers"], app["defaults"] == CELERY
    named = [queue for worker in workers for queue in worker.get("queues") or []]
    is_open = any(not worker.get("queues") for worker in workers)
    usual = [PLAIN_QUEUE if follows_celery else "default"] if is_open else []
    every = app["queues"] or list(dict.fromkeys([*(known or usual), *named]))
    has_own_default = bool(report.says("task_default_queue"))
    if follows_celery and "default" in named and not (app["queues"] or is_open or has_own_default):
        # The workers of `default` are meant to get the tasks that name no queue.
        more = [PLAIN_QUEUE] if PLAIN_QUEUE in every and PLAIN_QUEUE not in named else []
        workers = [
            {**one, "queues": one["queues"] + (more if "default" in one["queues"] else [])} for one in workers
        ]
    # A worker without queues consumes those that no other worker names.
    unassigned = [queue for queue in every if queue not in named] or every
    private = [name for name in every if name in known and _is_private(known[name], broker)]
    queues = [name for name in every if name not in private] or usual or [PLAIN_QUEUE]
    # A sender with nothing but the two URLs has Celery's default queue, where the stack gave another one.
    is_plain_needed = follows_celery and PLAIN_QUEUE not in every and not has_own_default
    plain = [PLAIN_QUEUE] if is_plain_needed else []
    default = report.settings.get("task_default_queue")
    first = default if default in queues else queues[0]

    def with_queues(worker: Worker) -> Worker:
        own = worker.get("queues") or unassigned
        shared = [name for name in own if name not in private] or queues[:1]
        also = [*(name for name in own if name in private), *(plain if first in shared else ())]
        return {**worker, "queues": shared, "also": also} if also else {**worker, "queues": shared}

    declared = {name: known[name] for name in (*queues, *plain) if name in known}
    if follows_celery:
        declared = {**dict.fromkeys(queues, _made_by_celery(app, report)), **declared}
        is_quorum = app["imposed_type"] == "quorum"
        for name in plain:
            declared.setdefault(name, Queue(arguments={"x-queue-type": "quorum"} if is_quorum else {}))
    keys: Sequence[object] = [*queues, *plain, *(key for queue in known.values() for key in queue.keys)]
    # Celery binds a queue that the code does not declare to an exchange of the same name.
    bound = {name: [Binding(name, "direct", name)] for name in (*queues, *plain)}
    bound |= {name: list(queue.bindings) for name, queue in known.items()}
    # A queue that a worker adds with `select_add` is bound to the default exchange.
    if default_exchange := report.settings.get("task_default_exchange") or default:
        bound = {name: [*own, Binding(default_exchange, "direct", name)] for name, own in bound.items()}
    return {
        **app,
        "queues": queues,
        "own_bindings": [
            {"queue": name, "exchange": binding.exchange, "type": binding.type, "key": binding.key}
            for name in bound
            for binding in bound[name]
        ],
        "also_declared": plain,
        "exact_keys": exact_keys([key for key in keys if isinstance(key, str)]),
        "declared": {
            name: {
                "arguments": dict(queue.arguments),
                "durable": queue.durable,
                "auto_delete": queue.auto_delete,
            }
            for name, queue in declared.items()
        },
        "workers": [with_queues(worker) for worker in workers],
    }


def _is_private(queue: Queue, broker: str) -> bool:
    """Whether each worker gets its own copy of this queue, as for a broadcast. With Redis as the broker, that
    is so for every queue on a fanout exchange.
    """
    is_fanout = any(binding.type == "fanout" for binding in queue.bindings)
    return queue.of_one_worker or (is_fanout and broker != RABBITMQ)


def _made_by_celery(app: App, report: Report) -> Queue:
    """Return the Queue that Celery creates for a name that is only on a worker's command line."""
    setting = "task_create_missing_queue_type"
    # Celery 5.5 does not know this setting; the patch `missing_queues` does its work.
    added = report.added[setting]["ours"] if setting in report.added else None
    kind = report.settings.get(setting, added) if report.celery else app["queue_type"]
    priority = report.settings.get("task_queue_max_priority")
    arguments = {"x-queue-type": "quorum" if kind == "quorum" else None, "x-max-priority": priority}
    return Queue(arguments={name: value for name, value in arguments.items() if value is not None})


def _worker(worker: Worker, defaults: str, report: Report, around: Surroundings) -> Worker:
    """Return a worker's settings completed from the application's import `report`: its pool, its heartbeat,
    and a default `concurrency` where the worker's command line needs one.
    """
    result = worker.copy()
    # gevent and eventlet patch Python in time only when the command line names them.
    if not worker.get("pool") and report.says("worker_pool") in POOLS:
        result["pool"] = report.says("worker_pool")
    if report.says("broker_heartbeat") is not None:
        result["keeps_heartbeat"] = True
    is_open = not (worker.get("concurrency") or worker.get("autoscale") or report.says("worker_concurrency"))
    # The entry of stack.yml has 0, for which earlier releases had two processes.
    if (defaults == STACK and worker.get("concurrency") == 0 and not worker.get("autoscale")) or (
        defaults == CELERY and around.is_contained and is_open
    ):
        result["concurrency"] = CONCURRENCY
    return result
