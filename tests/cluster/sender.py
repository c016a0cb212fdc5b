"""Sends numbered tasks with confirms to whichever broker answers, as a client outside of the stack does.

Runs on the controller: sender.py STATE FILE, as long as the file exists. It prints each number when the
broker has confirmed it. A task without a confirm is sent again under its number, so it may run twice.
"""

from __future__ import annotations

import itertools
import json
import ssl
import sys
import threading
import uuid
from collections.abc import Iterator
from pathlib import Path

from kombu import Connection, Producer

PAUSE, PATIENCE = 0.2, 5.0


def brokers(state: Path) -> Iterator[Connection]:
    """Connections to the brokers in turn, without an end."""
    stack = json.loads((state / "stack.json").read_text(encoding="utf-8"))
    secrets = json.loads((state / "secrets.json").read_text(encoding="utf-8"))
    app, trusted = stack["apps"][0], state / "sender-ca.crt"
    trusted.write_text(stack["tls"]["trusted"], encoding="ascii")
    for one in itertools.cycle(stack["brokers"]):
        yield Connection(
            hostname=one["amqp"]["host"],
            port=one["amqp"]["port"],
            userid=app["account"]["username"],
            password=secrets[app["account"]["secret"]],
            virtual_host=app["vhost"],
            ssl={"ca_certs": str(trusted), "cert_reqs": ssl.CERT_REQUIRED},
            connect_timeout=PATIENCE,
            transport_options={"confirm_publish": True, "max_retries": 0},
        )


def main(state: Path, go: Path) -> None:
    connections, pause, number = brokers(state), threading.Event(), 0
    connection = next(connections)
    while go.exists():
        try:
            Producer(connection).publish(
                [[number], {}, {}],
                routing_key="default",
                headers={"task": "orders.take", "id": str(uuid.uuid4())},
                delivery_mode=2,
                timeout=PATIENCE,
                confirm_timeout=PATIENCE,
            )
        except Exception:
            connection.collect()
            connection = next(connections)
        else:
            print(number, flush=True)
            number += 1
        pause.wait(PAUSE)


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
