"""The task of tests/cluster/orders.py, which writes each of its runs into a file of its host."""

import time
from pathlib import Path

from celery import shared_task

RELEASE = "first"


@shared_task(name="orders.take", ignore_result=True)
def take(number: int) -> None:
    # Not in Redis, which may lose the last writes when its master is cut off.
    with Path("/srv/orders/runs").open("a", encoding="utf-8") as runs:
        runs.write(f"{number} {time.time():.3f} {RELEASE}\n")
