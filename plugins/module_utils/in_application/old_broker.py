"""Finds the broker that an application has without the stack, and counts its tasks that wait there."""

from __future__ import annotations

import json
import os
import sys
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from .addresses import is_own
from .named_brokers import Named, urls_in
from .queues import FOREIGN_TASKS, used_queues
from .stack_servers import SECONDS, stack_urls
from .writes import attributes

# So many of a queue's newest messages show whose tasks it has.
READ = 50


def _own_texts() -> Iterator[str]:
    modules = (str(attributes(module).get("__file__")) for _, module in sorted(sys.modules.copy().items()))
    for name in (".env", *filter(is_own, modules)):
        with suppress(OSError):
            yield Path(name).read_text(encoding="utf-8", errors="replace")


def _url(app: Any) -> str:
    """The project's URL of its broker, if the workers have another one; else ""."""
    with suppress(ValueError, KeyError):
        own, used = str(app.conf.get("broker_url") or ""), str(app.conf.broker_url)
        # A variable such as REDIS_URL gives it one of the stack's own addresses, with the stack's password.
        if (password := urlsplit(own).password) and password in [
            url.password for url in stack_urls().values()
        ]:
            own = used if own in os.environ.values() else own
        # Code that reads the stack's variable has its own address as the default, or in `.env`.
        urls = [own] if own and own != used else [*urls_in(_own_texts())]
        if urls and str(Named.of(used)) not in {str(Named.of(url)) for url in urls}:
            return urls[0]
    return ""


def old_broker(app: Any) -> str:
    """The project's address of its broker without the login, if the workers have another one; else ""."""
    return str(Named.of(url)) if (url := _url(app)) else ""


def left_behind(app: Any) -> int:
    """How many of the application's tasks are seen to wait at its `old_broker`, if that is on this host."""
    counts: list[int] = []
    if not (url := _url(app)) or not (old := Named.of(url)).is_on_host:
        return 0
    if ours := stack_urls().get((old.host, old.port)):
        if old.server == "redis":
            url = ours._replace(path=f"/{old.part}").geturl()
        elif (ours.username or "guest") != (old.user or "guest"):
            # A refused login would be in the log of the stack's own broker.
            return 0

    def count() -> None:
        with suppress(Exception):
            counts.extend((_in_redis if old.server == "redis" else _in_rabbitmq)(app, url))

    asking = threading.Thread(target=count, daemon=True)
    asking.start()
    asking.join(SECONDS)
    return sum(counts)


def _in_redis(app: Any, url: str) -> Iterator[int]:
    from redis import Redis, backoff, retry

    client = Redis.from_url(url, socket_timeout=SECONDS, retry=retry.Retry(backoff.NoBackoff(), 0))
    options, own = (
        app.conf.broker_transport_options or {},
        {name for name in app.tasks if not name.startswith(FOREIGN_TASKS)},
    )
    # kombu has a list for each priority.
    separator, steps = options.get("sep", "\x06\x16"), options.get("priority_steps", (0, 3, 6, 9))
    ends = [f"{separator}{step}" if step else "" for step in steps]
    for key in (
        options.get("global_keyprefix", "") + queue + end for queue in used_queues(app) for end in ends
    ):
        # Another application may have a queue of the same name.
        names = [json.loads(text)["headers"].get("task") for text in client.lrange(key, 0, READ - 1)]
        found = sum(name in own for name in names)
        yield client.llen(key) if found == READ else found


def _in_rabbitmq(app: Any, url: str) -> Iterator[int]:
    from kombu import Connection

    with Connection(url, connect_timeout=SECONDS) as connection:
        connection.connect()
        for queue in used_queues(app):
            with suppress(*connection.channel_errors):
                _, waiting, consumers = connection.channel().queue_declare(queue, passive=True)
                yield 0 if consumers else waiting
