"""A worker of any pool on a running stack, in the place of the stack's own and with the same command line."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from tests.support import application
from tests.support.hosts import Host
from tests.support.service import HostService
from tests.support.wait import wait_until
from tests.unit.shared.stack.worker_services import arguments

FOLDER = "/tmp/pool"
LOG = f"{FOLDER}/log"
QUEUE = "default"
# As long as results come, it waits for more; then it prints how many are missing.
SEND = f"""\
import time
count, patience = map(int, sys.argv[1:])
app.backend.on_task_call = lambda *_: None  # nobody waits for a single one
left = {{app.send_task("rabbitry.probe.add", (1, 1), queue="{QUEUE}").id for _ in range(count)}}
last = time.monotonic()
while left and time.monotonic() < last + patience:
    if back := {{name for name, _ in app.backend.get_many(left, interval=0.2, max_iterations=1)}}:
        left -= back
        last = time.monotonic()
print(len(left))
"""


@contextmanager
def worker(host: Host, **options: Any) -> Iterator[None]:
    """Run a worker with these keys of `stack_workers` in the place of the stack's own."""
    words = arguments({"name": "pool", "queues": [QUEUE], **options}, time_limit=300)
    command = shlex.join(application.command("celery", "-A", "sample", "worker", *map(str, words)))
    user, ready = application.account(), f"{FOLDER}/ready"
    host.run(["install", "-d", "-o", user, FOLDER])
    start = f"RABBITRY_READY_FILE={ready} setsid {command} >{LOG} 2>&1 & echo $!"
    own = HostService(host, "stack-worker-default")
    own.stop()
    pid = host.run(start, user=user, cwd=application.home()).out.strip()
    try:
        wait_until(lambda: host.run(["test", "-e", ready], check=False).rc == 0, 60, f"{options} is ready")
        yield
    finally:
        # Without the dashes, procps on Debian 12 reads -1234 as -1: every process there is.
        host.run(["kill", "-KILL", "--", f"-{pid}"], check=False)
        host.run(["rm", "-rf", FOLDER])
        own.start()


def missing(host: Host, count: int, patience: int = 30) -> int:
    """Send short tasks; how many have no result when none came for `patience` seconds."""
    source = application.CLIENT + SEND
    left: int = application.python(host, source, str(count), str(patience), seconds=600)
    return left
