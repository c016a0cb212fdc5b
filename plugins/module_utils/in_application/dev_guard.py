"""Ends a worker or beat of `dev` whose connection leads to another broker than `dev` has announced.

What a process has to tell `dev` is a line of JSON in the file beside its RABBITRY_READY_FILE;
rabbitry/dev/workers.py reads it.
"""

from __future__ import annotations

import json
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

FACTS = ".facts"
LOOPBACK = ("", "localhost", "127.0.0.1", "::1")


def tell(**facts: object) -> None:
    with Path(os.environ["RABBITRY_READY_FILE"] + FACTS).open("a", encoding="utf-8") as file:
        file.write(json.dumps(facts) + "\n")


def places(connection: Any) -> list[str]:
    """Where a connection of kombu leads, and where it fails over to, as URLs without a login."""
    from kombu import Connection

    found = []
    for one in (connection, *map(Connection, connection.alt or ())):
        info, kind = one.info(), one.transport.driver_type
        host = "localhost" if (info["hostname"] or "") in LOOPBACK else info["hostname"].rpartition("@")[2]
        place = str(info["virtual_host"] or "/")
        place = (place.strip("/") or "0") if kind == "redis" else place
        found.append(f"{kind}://{host}:{info['port'] or one.transport.default_port or ''}/{place}")
    return found


def end_unless_announced(connection: Any, announced: str) -> None:
    """Exit the process if the connection may lead elsewhere than the URL `announced`, "" for the default."""
    from kombu import Connection

    allowed = places(Connection(announced or "amqp://"))
    for place in places(connection):
        if place not in allowed:
            tell(refused=place, announced=allowed[0])
            os._exit(1)


@contextmanager
def ending_at_error() -> Iterator[None]:
    """End the process at an exception: Celery would log it, and connect to a broker that nobody checked."""
    try:
        yield
    except Exception:
        traceback.print_exc(file=sys.__stderr__)
        os._exit(1)


def guard(app: Any, announced: str) -> None:
    """Check the application's connections before they are opened, and a worker's again once it is open."""
    from celery import bootsteps

    end_unless_announced(app.connection_for_read(), announced)
    end_unless_announced(app.connection_for_write(), announced)

    # A later signal handler or step of the project may still change the address.
    class DevGuard(bootsteps.StartStopStep):
        requires = ("celery.worker.consumer.connection:Connection",)

        def start(self, consumer: Any) -> None:
            end_unless_announced(consumer.connection, announced)

    app.steps["consumer"].add(DevGuard)


def refusal_of_queues(app: Any) -> str:
    """The error with which the application's RabbitMQ refuses a worker's own queues; else ""."""
    try:
        with app.connection_for_read() as connection:
            if connection.transport.driver_type == "amqp":
                channel = connection.ensure_connection(max_retries=0).default_channel
                for queue in (app.control.mailbox.get_queue(uuid4()), app.events.Receiver(channel).queue):
                    queue(channel).queue_declare()
                    queue(channel).delete()
    except Exception as error:
        return str(error)
    return ""
