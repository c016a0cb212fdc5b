"""What the stack changes for an application, beside plain Celery: the table of `describe`.

Its settings are those that the loader has added in the trial import. The other rows are read from the fitted
application, of which the services, their environment and the broker's configuration are made.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.messages.durations import age
from ...module_utils.rabbitmq.objects import TICK_QUEUE
from ...module_utils.stack.model import DEAD_SUFFIX
from ...module_utils.stack.model_settings import Change
from ..schema.app_types import App, DeclaredApp
from .application_report import Report
from .brokers import RABBITMQ
from .celery_settings import BROKER_FAILOVER, CONSUMER_TIMEOUT, STOPPING
from .celery_topology import DELIVERY_LIMIT, type_of
from .celery_workers import options, without_heartbeat
from .fitting import PLAIN_QUEUE, Surroundings
from .loader_variables import CONFIRMS, ENCRYPTION, LATE, SENTINELS, STACK, TRANSPORT, VISIBILITY

# Why a setting is changed, and the variable that decides it.
Reason = tuple[str, str]

KEPT: Reason = ("as earlier releases had it; `celery` ends that", "stack_app_defaults")
TWICE: Reason = ("late acknowledgement: a task may run twice", "stack_acknowledge")
LIMITED: Reason = ("for tasks without a limit of their own", "stack_longest_task")
QUORUM: Reason = ("quorum queues survive a lost broker and a power cut", "stack_queue_type")
WORKERS: Reason = ("the inventory says so", "stack_workers")
REASONS: dict[str, Reason] = {
    **dict.fromkeys(LATE, TWICE),
    **dict.fromkeys(ENCRYPTION, ("the server's certificate is checked", "stack_tls")),
    **dict.fromkeys(BROKER_FAILOVER, ("a client soon leaves a broker that is down", "")),
    **dict.fromkeys(("task_time_limit", "task_soft_time_limit"), LIMITED),
    CONFIRMS: ("a send fails unless the broker has taken the task", ""),
    VISIBILITY: ("a dead worker's tasks return after that", "stack_longest_countdown"),
    "worker_prefetch_multiplier": ("the inventory says so", "stack_prefetch"),
    "worker_send_task_events": ("Flower shows each task", "stack_task_records"),
    "beat_scheduler": ("the inventory says so", "stack_app_scheduler"),
    "broker_url": ("the stack's broker is used", "stack_broker_url"),
    "result_backend": ("the stack's Redis is used", "stack_app_results"),
}
# {setting: the variable that Celery heeds more than any setting}.
ADDRESSES = {"broker_url": "CELERY_BROKER_URL", "result_backend": "CELERY_RESULT_BACKEND"}
# The other variables that the services get, and that mean something to Python or to a library.
VARIABLES = (
    *("HOME", "PATH", "PYTHONDONTWRITEBYTECODE", "PYTHONPATH", "PYTHONUNBUFFERED", "VIRTUAL_ENV"),
    "OBJC_DISABLE_INITIALIZE_FORK_SAFETY",
)
DEDUPLICATES = "worker_deduplicate_successful_tasks"
NO_GOSSIP = Change("gossip", True, False, "each worker would handle all others' heartbeats", "stack_workers")
# Before the other rows of their reason.
FIRST = ("task_default_queue", "x-queue-type", "worker_concurrency")
# {option on a worker's command line: the setting that it overrides}.
OPTIONS = {
    "--concurrency": "worker_concurrency",
    "--time-limit": "task_time_limit",
    "--soft-time-limit": "task_soft_time_limit",
    "--max-tasks-per-child": "worker_max_tasks_per_child",
    "--max-memory-per-child": "worker_max_memory_per_child",
}


def changes(app: App, asked: DeclaredApp, report: Report, around: Surroundings) -> list[Change]:
    """List what the stack does differently from plain Celery for an application, as table rows grouped by
    reason. `app` is the planned application, `asked` the same as the inventory declares it.

    There are none before its first import: what the loader adds depends on the application.
    """
    if not report.celery:
        return []
    rows: list[Change] = []
    for row in (
        *_settings(app, report),
        *_workers(app, asked, report),
        *_broker(app, asked, around),
        *_services(app, report, around),
        *_environment(app, report),
    ):
        if not any((row.setting, row.ours) == (other.setting, other.ours) for other in rows):
            rows.append(row)
    # How often a task runs comes first.
    reasons = list(dict.fromkeys([TWICE[0], *(row.why for row in rows)]))
    return sorted(rows, key=lambda row: (reasons.index(row.why), row.setting not in FIRST))


def _settings(app: App, report: Report) -> Iterator[Change]:
    for name, values in report.added.items():
        # Without a result backend the loader turns it off again when a worker starts.
        if name != DEDUPLICATES or report.settings.get("result_backend"):
            yield Change(name, values["celery"], values["ours"], *_reason(name, app))


def _environment(app: App, report: Report) -> Iterator[Change]:
    """Yield what the services' environment changes, beside the settings that the loader adds."""
    for name in ADDRESSES:
        if (used := report.settings.get(name)) and name not in (*report.own, *report.added):
            yield Change(name, None, used, *_reason(name, app))
    if _stores_unasked(app, report):
        expires = report.settings.get("result_expires")
        kept = f"for {age(expires)}" if isinstance(expires, int | float) and expires else "for ever"
        yield Change("stored results", None, kept, "with `settings` none are stored", "stack_app_results")
    if app["results"] == "redis":
        why = "a restart loses no result; `result_backend_always_retry = False` ends that"
        yield Change("wait for Redis", None, "up to 5 min", why, "")
    why = "it adds settings, and applies the patches"
    yield Change("loader", "app", "rabbitry_loader", why, "")
    yield Change("patches", None, "for known bugs", "docs/reference/celery-patches.md lists them", "")
    django = ["DJANGO_SETTINGS_MODULE", "SECRET_KEY"] if app["django_settings"] else []
    names = [*VARIABLES, *django, *(["DATABASE_URL"] if app["database_url"] else [])]
    yield Change("environment variables", None, names, "docs/reference/releases.md has their values", "")


def _stores_unasked(app: App, report: Report) -> bool:
    """Whether the stack's Redis gets results that neither the user's code nor the inventory has asked for."""
    is_asked = (
        not (app["own_results"] and app["source"])
        or "result_backend" in (*report.own, *report.added)
        or ADDRESSES["result_backend"] in (app["environment"] or {})
    )
    options = [*report.tasks.values()] or [{}]
    ignored = (task.get("ignore_result", report.settings.get("task_ignore_result")) for task in options)
    return app["results"] == "redis" and not is_asked and not all(ignored)


def _reason(name: str, app: App) -> Reason:
    if ADDRESSES.get(name) in (app["environment"] or {}):
        return "the inventory says so", "stack_app_environment"
    if name in REASONS:
        return REASONS[name]
    if app["acknowledge"] == "late" and name == DEDUPLICATES:
        return TWICE
    if app["defaults"] == STACK:
        return KEPT
    if name in SENTINELS:
        return "the sentinels name Redis' master", ""
    if name == "task_default_queue":
        return "the first queue of the inventory", "stack_queues"
    return QUORUM


def _workers(app: App, asked: DeclaredApp, report: Report) -> Iterator[Change]:
    for worker, entry in zip(app["workers"], asked["workers"], strict=True):
        for option, value in options(worker, app["time_limit"]).items():
            setting, is_asked = OPTIONS.get(option), entry.get(option[2:].replace("-", "_"))
            if not setting or not value or value == report.settings.get(setting):
                continue
            if is_asked or entry.get("time_limit" if "time" in option else ""):
                reason = WORKERS
            elif "time" in option:
                reason = LIMITED
            elif worker.get("pool") == "solo":
                reason = "the pool `solo` runs one task at a time", ""
            else:
                reason = (
                    KEPT if app["defaults"] == STACK else ("a container has little memory", "stack_workers")
                )
            yield Change(setting, report.says(setting), value, *reason)
        if entry.get("pool") and entry["pool"] != report.settings.get("worker_pool", "prefork"):
            yield Change(
                "worker_pool", report.settings.get("worker_pool", "prefork"), entry["pool"], *WORKERS
            )
        if without_heartbeat(worker):
            why = f"with heartbeats the pool `{worker['pool']}` is slow or loses its connection"
            yield Change("broker_heartbeat", 120, 0, why, "")


def _broker(app: App, asked: DeclaredApp, around: Surroundings) -> Iterator[Change]:
    if app["also_declared"]:
        why = "a sender with only the two URLs sends to it"
        yield Change("queue that is consumed too", None, PLAIN_QUEUE, why, "")
    if around.broker != RABBITMQ:
        yield Change("delivery limit", None, DELIVERY_LIMIT, "a task that always kills its child ends", "")
        yield Change(f"{TRANSPORT}.client_name", None, "the worker's name", "`status` shows who waits", "")
        return
    quorum = [name for name, queue in app["declared"].items() if type_of(queue) == "quorum"]
    if app["imposed_type"] == "quorum" and quorum:
        reason = KEPT if app["defaults"] == STACK and not asked["queue_type"] else QUORUM
        yield Change("x-queue-type", "classic", "quorum", *reason)
    if app["consumer_timeout"] != CONSUMER_TIMEOUT and not around.is_managed:
        why = "workers hold long tasks and countdowns"
        variable = "stack_longest_countdown" if app["defaults"] == STACK else ""
        yield Change("consumer_timeout", CONSUMER_TIMEOUT, app["consumer_timeout"], why, variable)
    why = "rejected and expired tasks are kept"
    yield Change("dead-letter-exchange", None, app["exchange"] + DEAD_SUFFIX, why, "stack_exchange")


def _services(app: App, report: Report, around: Surroundings) -> Iterator[Change]:
    limit = max(report.limits, key=lambda limit: limit.longest_run, default=None)
    why = "a shutdown or `down` kills a task after that"
    if limit and limit.longest_run == app["longest_task"] > app["asked_longest_task"]:
        of = f" of `{limit.task}`" if limit.task else ""
        why = f"a shutdown or `down` waits for `{limit.option}`{of}, {age(limit.seconds)}"
    yield Change("stop timeout", None, app["longest_task"] + STOPPING, why, "stack_longest_task")
    why = "a shell's is often 1024, and each connection counts"
    yield Change("limit of open files", None, around.open_files, why, "stack_open_files")
    included = list(report.settings.get("include") or ())
    yield Change("include", included, [*included, "rabbitry_probe"], "the test tasks of `up` and `smoke`", "")
    yield Change("mingle", "always", "if other workers run", "it waits a second for their answers", "")
    if app["task_outcomes"]:
        why = "workers measure how long tasks wait"
        yield Change("header of each task", None, "rabbitry_sent", why, "stack_task_outcomes")
    yield Change("queue that is consumed too", None, TICK_QUEUE, "its messages show that beat works", "")
    if (state := report.says("worker_state_db")) and not str(state).startswith("/"):
        yield Change("worker_state_db", state, f"$RABBITRY_DATA/{state}", "a release is read-only", "")
    if app["beat"]:
        name = report.settings.get("beat_schedule_filename", "celerybeat-schedule")
        yield Change("beat_schedule_filename", name, "in beat's directory", "a release is read-only", "")
