"""Celery's loader in a project that `dev` runs as it is (CELERY_LOADER). It changes no setting.

It lets workers and beat answer `call`, `schedule` and `status`, and tell `dev` what the application uses.
The folder RABBITRY_DEV has that report as `dev` knows it, in EXPECTED. The first worker (RABBITRY_FIRST)
leaves a report that differs in FOUND, and waits: `dev` answers with the file GO_ON, or ends the worker.
With RABBITRY_CONFIRMS, tasks are sent with publisher confirms.
"""

from __future__ import annotations

import json
import os
import sys
import time
from contextlib import suppress
from functools import lru_cache
from importlib import import_module
from pathlib import Path
from threading import Thread, local
from typing import Any

from . import dev_guard

EXPECTED, FOUND, GO_ON = "expected.json", "found.json", "go-on"
# Has a line [queue, task] for what the project's processes have sent; the seconds between two looks at it.
SENT, SENT_PAUSE = "sent.jsonl", 0.5
INCLUDE = f"{__package__}.dev_include"
# Seconds between two looks for the answer of `dev`.
PAUSE = 0.02
# {key of a report: the variable that replaces this address}
ADDRESSES = {"broker": "CELERY_BROKER_URL", "backend": "CELERY_RESULT_BACKEND"}
TRANSPORT_OPTIONS = ("global_keyprefix", "sep", "priority_steps", "unacked_key", "unacked_index_key")
CELERYS_SCHEDULER = "celery.beat:PersistentScheduler"
UNLOCK = "celery.chord_unlock"

sending = local()


def loader(app: Any) -> Any:
    """Connect `dev`'s signal handlers, and return the Celery loader that the application normally uses."""
    from celery.loaders import get_loader_cls

    connect()
    if "RABBITRY_CONFIRMS" in os.environ:
        import_module("rabbitry_patches").patch_for_dev(app)
    # `default` is the application of a command without `-A`, whose settings are in celeryconfig.py.
    usual = "default" if app.main == "default" else type(app).loader_cls or "app"
    return get_loader_cls(os.environ.get("RABBITRY_OWN_LOADER") or usual)(app=app)


def connect() -> None:
    from celery import signals

    signals.before_task_publish.connect(remember_queues, weak=False)
    signals.after_task_publish.connect(note_sent, weak=False)
    signals.celeryd_init.connect(record_tasks, weak=False)
    # Where the pool spawns its children, as on macOS, each is a new interpreter.
    signals.worker_process_init.connect(record_tasks, weak=False)
    signals.worker_init.connect(start_worker, weak=False)
    signals.worker_ready.connect(announce, weak=False)
    signals.beat_init.connect(start_beat, weak=False)


def record_tasks(**_: object) -> None:
    """Connect the receivers that record how tasks end. Without them the worker runs all the same."""
    try:
        import_module("rabbitry_outcomes")
    except Exception as error:
        print(f"`call` and `status` know nothing of this worker: {error!r}", file=sys.__stderr__)


def announce(sender: Any, **_: object) -> None:
    Path(os.environ["RABBITRY_READY_FILE"]).touch()
    # A timer of the worker would end with its first lost connection.
    Thread(target=follow_sent, args=(sender,), daemon=True).start()


def remember_queues(declare: Any = None, **_: object) -> None:
    """Keep the queues of a task until it is sent: they may not exist before, and are not named after."""
    sending.queues = declare


def note_sent(sender: str, **_: object) -> None:
    # A process may outlive the folder of its `dev`.
    with suppress(OSError):
        for queue in sending.queues or ():
            note_once(queue.name, sender)


@lru_cache(maxsize=10_000)
def note_once(queue: str, task: str) -> None:
    with Path(os.environ["RABBITRY_DEV"], SENT).open("a", encoding="utf-8") as file:
        file.write(json.dumps([queue, task]) + "\n")


def own_queues(app: Any) -> set[str]:
    """The queues to which the project's processes have sent the application's own tasks."""
    path = Path(os.environ["RABBITRY_DEV"], SENT)
    lines = path.read_text(encoding="utf-8").split("\n")[:-1] if path.exists() else []
    # Celery sends `chord_unlock` to the queue of a chord's body, which may be another application's.
    return {name for name, task in map(json.loads, lines) if task in app.tasks and task != UNLOCK}


def follow_sent(consumer: Any) -> None:
    """Tell `dev` each queue that the project sends to; a worker with RABBITRY_LEAVES also takes it."""
    known: set[str] = set()
    while True:
        for name in own_queues(consumer.app) - known:
            known.add(name)
            dev_guard.tell(sent=[name])
            if "RABBITRY_LEAVES" in os.environ and name not in json.loads(os.environ["RABBITRY_LEAVES"]):
                consumer.call_soon(take_queue, consumer, name)
        time.sleep(SENT_PAUSE)


def take_queue(consumer: Any, name: str) -> None:
    """Make a running worker consume a queue as its sender has declared it."""
    queues = consumer.app.amqp.queues
    if name not in queues.consume_from:
        if name not in queues:
            queues.add(name, no_declare=True)
        consumer.add_task_queue(name)
        dev_guard.tell(queues=[name], added=[name])


def broker_url(app: Any) -> str:
    """The URL of the application's first broker, with what settings such as `broker_password` add to it."""
    from kombu import Connection

    urls = app.conf.broker_read_url or ""
    url = str(urls.partition(";")[0] if isinstance(urls, str) else urls[0])
    used = str(app.connection_for_read(url).as_uri(include_password=True))
    return url if used == Connection(url).as_uri(include_password=True) else used


def backend_url(app: Any) -> str:
    """The URL of the application's result backend, with what settings such as `redis_password` add to it."""
    from kombu.utils.url import as_url, url_to_parts

    url = app.backend_cls or app.conf.result_backend
    if not isinstance(url, str) or url.partition("://")[0] != "redis":
        return url if isinstance(url, str) else ""
    # This import needs the package `redis`.
    from celery.backends.redis import RedisBackend

    # `app.backend` would keep these settings, which a later signal handler may still change.
    given = RedisBackend(app=app, url=None if url == "redis" else url).connparams
    used = (given["host"], int(given["port"]), given.get("username"), given.get("password"), str(given["db"]))
    own = url_to_parts(url)
    is_whole = used == (own.hostname, own.port or 6379, own.username, own.password, own.path or "0")
    return url if is_whole else str(as_url("redis", *used))


def report(app: Any, queues: list[str]) -> dict[str, object]:
    """Describe the application's broker, backend, queues and schedule for `dev`, which reads the result as
    `Report` in rabbitry/dev_shared/own_broker.py.
    """
    conf = app.conf
    options = conf.broker_transport_options or {}
    is_unnamed = conf.beat_scheduler == CELERYS_SCHEDULER
    return {
        "broker": broker_url(app),
        "backend": backend_url(app),
        "queues": queues,
        "unconsumed": [name for name in queues if name not in app.amqp.queues.consume_from],
        "has_schedule": bool(conf.beat_schedule) or not is_unnamed,
        "has_unused_table": is_unnamed and "django_celery_beat" in sys.modules,
        "has_unused_redbeat": is_unnamed and bool(conf.get("redbeat_redis_url")),
        "is_eager": bool(conf.task_always_eager),
        "client": {
            "accepts_json": not {"json", "application/json"}.isdisjoint(conf.accept_content),
            "control_exchange": conf.get("control_exchange") or "celery",
            **{name: options[name] for name in TRANSPORT_OPTIONS if options.get(name)},
        },
    }


def choose_queues(app: Any) -> list[str]:
    """Return the names of the application's queues. If RABBITRY_LEAVES is set, also make the worker consume
    each of them that this variable does not list.
    """
    from .queues import used_queues

    queues = app.amqp.queues
    # A worker without `-Q` would also take those that the routers add while they are asked.
    queues.select(list(queues.consume_from))
    used = [queues[name] for name in used_queues(app)]
    if "RABBITRY_LEAVES" in os.environ:
        for queue in used:
            if queue.name not in json.loads(os.environ["RABBITRY_LEAVES"]):
                queues.select_add(queue)
    # The name of a broadcast queue is another one in each process.
    return [queue.name for queue in used if not queue.alias]


def expected() -> dict[str, Any]:
    return dict(json.loads(Path(os.environ["RABBITRY_DEV"], EXPECTED).read_text(encoding="utf-8")))


def announced_broker(found: dict[str, object] | None) -> str:
    """Return the URL of the broker that `dev` has chosen, once it has chosen one.

    `found` is the application's report: `dev` gets it, and chooses again, unless it is the expected one.
    """
    folder, known = Path(os.environ["RABBITRY_DEV"]), expected()
    waits = "announced" not in known
    if found is not None:
        found = json.loads(json.dumps(found))
        # The application's own value is hidden behind a variable that `dev` has set.
        found.update({key: known.setdefault(key, "") for key in known["replaced"]})
        if waits := waits or any(known.get(key) != value for key, value in found.items()):
            draft = folder / f"{FOUND}.{os.getpid()}"
            draft.write_text(json.dumps(found), encoding="utf-8")
            draft.replace(folder / FOUND)
    while waits and not (folder / GO_ON).exists():
        time.sleep(PAUSE)
    return str(expected()["announced"])


def rename(worker: Any) -> str:
    """Give a worker without `-n` the name in RABBITRY_NODE, and return its new node name, else ""."""
    name, _, host = worker.hostname.partition("@")
    if name != "celery" or "RABBITRY_NODE" not in os.environ:
        return ""
    worker.hostname = f"{os.environ['RABBITRY_NODE']}@{host}"
    return str(worker.hostname)


def start_worker(sender: Any, **_: object) -> None:
    import celery

    from .dev_celery import lift_limits

    app = sender.app
    app.conf.include = tuple(name for name in app.conf.include if name != INCLUDE)
    with dev_guard.ending_at_error():
        own = list(app.amqp.queues.consume_from)
        queues = choose_queues(app)
        tells = "RABBITRY_FIRST" in os.environ or "announced" not in expected()
        dev_guard.guard(app, announced_broker(report(app, queues) if tells else None))
    dev_guard.tell(
        queues=list(app.amqp.queues.consume_from),
        added=[name for name in app.amqp.queues.consume_from if name not in own],
        renamed=rename(sender),
        celery=celery.__version__,
        queue_error=dev_guard.refusal_of_queues(app) if tuple(celery.VERSION[:2]) < (5, 7) else "",
    )
    if "RABBITRY_DEBUGGER" in os.environ:
        lift_limits(sender)
    # Where billiard spawns the pool's children, Celery before 5.7 knows that only by this variable.
    if import_module("billiard").get_start_method() != "fork":
        os.environ["FORKED_BY_MULTIPROCESSING"] = "1"


def start_beat(sender: Any, **_: object) -> None:
    """Make beat's scheduler record its entries in Redis, as the stack's own scheduler does."""
    with dev_guard.ending_at_error():
        dev_guard.guard(sender.app, announced_broker(None))
    entries = import_module("rabbitry_entries")
    record, base = entries.Record(), type(sender.scheduler)

    class Recorded(base):  # type: ignore[misc, valid-type]
        def apply_async(self, entry: Any, *args: object, **kwargs: object) -> object:
            with record.sending(entry.name):
                return super().apply_async(entry, *args, **kwargs)

        def tick(self, *args: object, **kwargs: object) -> float:
            delay: float = super().tick(*args, **kwargs)
            record.write(self)
            return min(delay, max(float(entries.LEAST), record.due - time.monotonic()))

    sender.scheduler.__class__ = Recorded
