"""Tasks that write down each time they run; as a program it sends a stream of chains."""

import os
import signal
import threading
import time
from pathlib import Path

from celery import Celery

app = Celery("orders")
if os.environ.get("OWN_SETTINGS"):
    # Celery's defaults: a task is acknowledged before it runs, and nothing is confirmed.
    app.config_from_object({"timezone": "UTC"})
DATA = Path(os.environ["RABBITRY_DATA"])
STEPS = ("charge", "pack", "ship")


def note(name, text):
    with (DATA / name).open("a") as file:
        print(text, file=file)


@app.task(name="orders.step")
def step(order, name, seconds=0):
    note("began", f"{order}:{name}")
    threading.Event().wait(seconds)
    note("ran", f"{order}:{name}")


@app.task(name="orders.again", bind=True)
def again(self, order):
    note("ran", f"{order}:{self.request.retries}")
    if self.request.retries < 2:
        raise self.retry(countdown=1)


def stream():
    """Send chains while the file `flowing` exists."""
    ended = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: ended.set())
    while not ended.wait(0.5):
        if (DATA / "flowing").exists():
            order = time.time_ns()
            (step.si(order, STEPS[0], 4) | step.si(order, STEPS[1]) | step.si(order, STEPS[2])).delay()
            note("sent", order)


if __name__ == "__main__":
    stream()
