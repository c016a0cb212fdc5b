"""An application without settings, whose tasks write down each run so that it survives a power cut."""

import os
import sys
import threading
import time
from pathlib import Path

from celery import Celery, schedules

app = Celery("shop")
VERSION = 1
DATA = Path(os.environ.get("RABBITRY_DATA", ""))


def write(book, line):
    descriptor = os.open(DATA / book, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_SYNC, 0o644)
    os.write(descriptor, f"{line}\n".encode())
    os.close(descriptor)


def wait_for(name):
    while not (DATA / name).exists():
        threading.Event().wait(0.1)


@app.task(bind=True)
def pack(self, name, padding):
    if name.endswith("0") and not self.request.retries:
        raise self.retry(countdown=0)
    write("packed", name)


@app.task
def ship(name):
    write("shipped", name)


@app.task(bind=True)
def held(self, name, retries=False):
    """Runs until the file `name` exists, and then ends or is retried."""
    write("begun", name)
    wait_for(name)
    if retries and not self.request.retries:
        raise self.retry(countdown=0)
    write("shipped", name)


@app.task(acks_late=True, reject_on_worker_lost=True)
def crash(name):
    """Kills its process until the file `name` exists."""
    if not (DATA / name).exists():
        os._exit(1)
    write("shipped", name)


class WhenTouched(schedules.schedule):
    """Due once for each change of the file `due`."""

    def is_due(self, last_run_at):
        due = DATA / "due"
        return schedules.schedstate(due.exists() and due.stat().st_mtime > last_run_at.timestamp(), 0.2)


app.conf.beat_schedule = {"due": {"task": "shop.ship", "schedule": WhenTouched(1), "args": ["due"]}}


def stream(prefix, most):
    """Send chains, small and large ones, until the file `PREFIX.stop` exists."""
    for number in range(most):
        name, began = f"{prefix}-{number}", time.monotonic()
        if (DATA / f"{prefix}.stop").exists():
            break
        try:
            (pack.si(name, "x" * 10_000 * (number % 2)) | ship.si(name)).delay()
        except Exception as error:
            write("refused", f"{name} {time.monotonic() - began:.1f} {type(error).__name__}: {error}".strip())
        else:
            write("accepted", name)
        threading.Event().wait(0.05)
    write("ended", prefix)


if __name__ == "__main__":
    import shop

    shop.stream(sys.argv[1], int(sys.argv[2]))
