"""The application of the fault tests, and the client that sends it a stream of tasks."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.faults.cluster import BOOK, QUEUE, STREAM
from tests.support.program import start
from tests.support.ssh import CLONE, Site

ENV, NODES, CLIENT = "faults", ("node1", "node2", "node3"), "client"

DECISIONS = {
    "stack_app_source": f"{CLONE}/tests/faults/app",
    "stack_app_module": "ledger",
    "stack_celery_set": "5.6",
    "stack_app_environment": {"LEDGER_BOOK": BOOK},
    "stack_queues": [QUEUE],
    "stack_workers": [{"name": "default", "queues": [QUEUE], "concurrency": 2}],
    "stack_longest_task": 60,
    "stack_bind": "0.0.0.0",
    "stack_tls": "off",
    "ansible_user": "ops",
}


@contextmanager
def stream(built: Site, client: str = CLIENT) -> Iterator[None]:
    """Send tasks from the client, as its application's account, until the end."""
    host = built.targets[client]
    host.write("/srv/stream.py", (Path(__file__).parent / "stream.py").read_text(encoding="utf-8"))
    properties = {"EnvironmentFile": "/etc/rabbitry/celery.env", "WorkingDirectory": "/opt/rabbitry/current"}
    command = ["/opt/rabbitry/venv/bin/python", "/srv/stream.py"]
    start(host, "stream", "celery", STREAM, command, **properties)
    try:
        yield
        # One that ended by itself said nothing of what came later.
        host.run(["systemctl", "is-active", "stream"])
    finally:
        host.run(["systemctl", "stop", "stream"], check=False)
