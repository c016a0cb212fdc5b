"""Prints what an application uses and reaches as one JSON document; fact_types.py describes its keys.

Arguments: the module as for `celery -A`, and the names of the workers.
"""

from __future__ import annotations

import json
import os
import re
import socket
import sys
import threading
import time
import traceback
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import is_dataclass
from pathlib import Path
from typing import Any, TypeVar

from ..messages.masking import WHOLE_URL, without_password
from .fact_types import CelerySettings, OverdueTask, PrintedFacts, Project, UrlVariable
from .late_handlers import imported_app
from .old_broker import left_behind
from .project import project_facts
from .settings import ignored_settings, old_settings

SHADOWED = ("celery", "kombu", "amqp", "redis", "flower", "billiard", "vine", "pika")
PATIENCE = 5.0
Answer = TypeVar("Answer")


class AllAnswered(Exception):
    """Raised to stop waiting for replies, once every expected worker has answered."""


def in_one_line(error: BaseException) -> str:
    return " ".join(" ".join(traceback.format_exception_only(type(error), error)).split())[:600]


def _shown(url: object) -> str:
    return without_password(str(url or ""), "**")  # Celery's own mask


def unquoted_characters(url: str) -> list[str]:
    """Characters in a URL's password that should be percent-encoded, and break the URL."""
    # Several brokers, or sentinels, have a URL each.
    matches = [WHOLE_URL.match(part) for part in re.split(r";(?=(?:sentinel|amqps?):)", url)]
    return sorted(
        {character for match in matches if match for character in match["password"] or ""} & set("#/?@[]")
    )


def environment_facts() -> PrintedFacts:
    """The facts that need no import of the application: versions, URL variables, and files that hide
    packages.
    """
    from importlib import metadata

    packages = {}
    for name in (*SHADOWED, "setuptools", "celery-once"):
        with suppress(metadata.PackageNotFoundError):
            packages[name] = metadata.version(name)
    places = [
        folder for folder in sys.path if folder and "site-packages" not in folder and "/python3" not in folder
    ]
    urls = {name: os.environ.get(name, "") for name in ("CELERY_BROKER_URL", "CELERY_RESULT_BACKEND")}
    return PrintedFacts(
        python=sys.version.split()[0],
        packages=packages,
        shadows=[
            str(path)
            for place in dict.fromkeys([str(Path.cwd()), *places])
            for name in SHADOWED
            for path in (Path(place, f"{name}.py"), Path(place, name, "__init__.py"))
            if os.access(path, os.F_OK)
        ],
        variables={name: UrlVariable(_shown(url), unquoted_characters(url)) for name, url in urls.items()},
        results_chosen=bool({"CELERY_RESULT_BACKEND", "RABBITRY_RESULT_BACKEND"} & set(os.environ)),
        hostname=socket.gethostname(),
    )


def add_settings(found: PrintedFacts, app: Any) -> None:
    conf = app.conf
    found.main = app.main
    found.broker, found.backend = map(_shown, (conf.broker_url, conf.result_backend))
    found.conf = CelerySettings(*map(conf.get, CelerySettings.__annotations__))
    found.ignored_settings = ignored_settings(app)
    found.tasks = sorted(name for name in app.tasks if not name.startswith("celery."))
    found.schedule = {name: str(entry.get("task")) for name, entry in (conf.beat_schedule or {}).items()}
    facts = project_facts(app)
    found.project = Project.of(facts | {"left_behind": left_behind(app)}) if facts else None
    found.sends_to = sorted(found.project.sends_to if found.project else ())


def connect(app: Any) -> tuple[Any, str]:
    """Connect to the broker; returns (connection, ""), or (None, the error's text) if that fails."""
    try:
        connection = app.connection_for_write(connect_timeout=1.5)
        connection.connect()
    except Exception as error:
        return None, in_one_line(error)
    return connection, ""


def backend_error(app: Any) -> str:
    """Why the application cannot use its result backend; "" when it can."""
    url = str(app.conf.result_backend or "")
    try:
        if url.startswith(("redis://", "rediss://")):
            from redis import Redis, backoff, retry

            once = retry.Retry(backoff.NoBackoff(), 0)
            Redis.from_url(url, socket_connect_timeout=1.5, socket_timeout=1.5, retry=once).ping()
        else:
            backend = app.backend  # Celery makes it now, and refuses one that it does not know
            if url.startswith("sentinel://"):
                backend.client.ping()
    except Exception as error:
        return in_one_line(error)
    return ""


def replies(
    app: Any, connection: Any, command: str, expected: Sequence[str], kind: type[Answer]
) -> dict[str, Answer]:
    """Broadcast an `inspect` command, and return the workers' replies of the type `kind` by node name.
    Waiting ends when all workers named in `expected` have replied, or after 1.5 s.
    """
    answers = {}

    def hear(reply: dict[str, Any]) -> None:
        answers.update({node: answer for node, answer in reply.items() if isinstance(answer, kind)})
        if not Counter(expected) - Counter(name.partition("@")[0] for name in answers):
            raise AllAnswered

    with suppress(AllAnswered):
        app.control.broadcast(command, reply=True, connection=connection, timeout=1.5, callback=hear)
    return answers


def nodes(app: Any, connection: Any, expected: Sequence[str]) -> dict[str, list[str]]:
    """The queues of each worker that answers, by its node name; `expected` names the workers to wait for."""
    answers = replies(app, connection, "active_queues", expected, list)
    return {name: [queue["name"] for queue in queues] for name, queues in answers.items()}


def beyond_limits(app: Any, active: Mapping[str, list[Any]], now: float) -> list[OverdueTask]:
    """List the tasks in `active`, the running tasks by worker, that have exceeded their hard time limit, or
    their soft one if they have no hard one.
    """
    overdue: list[OverdueTask] = []
    for node, requests in active.items():
        for request in requests:
            task, conf = app.tasks.get(request["name"]), app.conf
            hard = getattr(task, "time_limit", None) or conf.task_time_limit
            limit = hard or getattr(task, "soft_time_limit", None) or conf.task_soft_time_limit
            running = now - (request.get("time_start") or now)
            if limit and running > limit:
                overdue.append(
                    OverdueTask(
                        node=node, task=request["name"], id=request["id"], running=running, limit=limit
                    )
                )
    return overdue


def add_work(found: PrintedFacts, app: Any, connection: Any, names: Sequence[str]) -> None:
    """Ask the workers `names` for their tasks, and add to `found` which workers are idle while they hold
    countdown tasks, and which tasks run beyond a time limit that their pool does not enforce.
    """
    held, active = (replies(app, connection, command, names, list) for command in ("scheduled", "active"))
    found.idle_with_countdowns = {
        node: len(tasks) for node, tasks in held.items() if tasks and active.get(node) == []
    }
    overdue = beyond_limits(app, active, time.time())
    stats = replies(app, connection, "stats", names, dict) if overdue else {}
    # A pool of processes ends a task at its limit: a task that still runs there got a longer one by its call.
    unlimited = {
        node for node, answer in stats.items() if "pool" in answer and "processes" not in answer["pool"]
    }
    found.overdue = [task for task in overdue if task.node in unlimited]


def add_nodes(found: PrintedFacts, app: Any, connection: Any, expected: Sequence[str]) -> None:
    """Ask the workers for their queues and countdown tasks, and add the replies to `found`. Sets
    `broker_error` instead after PATIENCE seconds, because a broker with an alarm hangs.
    """

    def ask() -> None:
        try:
            found.nodes = answering = nodes(app, connection, expected)
            if answering:
                add_work(found, app, connection, [node.partition("@")[0] for node in answering])
            # Close the connections properly: the broker logs those that just end.
            connection.release()
            app.pool.force_close_all()
        except Exception as error:
            setattr(found, "broker_error" if found.nodes is None else "unread", in_one_line(error))

    asking = threading.Thread(target=ask, daemon=True)
    asking.start()
    asking.join(PATIENCE)
    if asking.is_alive() and found.nodes is None:
        found.broker_error = f"the broker did not accept a message within {PATIENCE:g} s"


def add_imported(found: PrintedFacts, app: Any, workers: Sequence[str]) -> None:
    """Add an imported application's settings, connection errors and the replies of its `workers` to the facts
    in `found`. An error in reading the settings is stored as `unread`, not as a failed import.
    """
    try:
        add_settings(found, app)
    except Exception as error:
        found.unread = in_one_line(error)
    connection, found.broker_error = connect(app)
    found.backend_error = backend_error(app)
    if connection:
        add_nodes(found, app, connection, workers)


def main(module: str, *workers: str) -> None:
    found = environment_facts()
    try:
        add_imported(found, imported_app(module), workers)
    except BaseException as error:
        found.error = in_one_line(error) or type(error).__name__
        if "Cannot mix new" in found.error:
            found.old_settings = old_settings()
    print(json.dumps(found, default=lambda one: vars(one) if is_dataclass(one) else str(one)), flush=True)
    os._exit(0)  # a thread may still wait for the broker


if __name__ == "__main__":
    main(*sys.argv[1:])
