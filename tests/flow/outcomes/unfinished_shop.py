"""Tasks that note their start in the application's data directory, for test_unfinished.py."""

import os
import signal
import threading
from pathlib import Path

from celery import Celery, signals

app = Celery("shop")
VERSION, HANGS = 0, False


@signals.worker_init.connect
def refuse_to_start(**_):
    if Path(os.environ["RABBITRY_DATA"], "refuse").exists():
        raise SystemExit("LookupError: the licence has expired")


@app.task
def note(number):
    data = Path(os.environ["RABBITRY_DATA"])
    with (data / "notes").open("a") as file:
        print(number, VERSION, file=file)
    while HANGS and not (data / "go").exists():
        threading.Event().wait(0.1)


@app.task
def work(name, seconds=0):
    Path(os.environ["RABBITRY_DATA"], name).touch()
    threading.Event().wait(seconds)


@app.task
def gated(name):
    data = Path(os.environ["RABBITRY_DATA"])
    while not (data / f"{name}.go").exists():
        threading.Event().wait(0.1)
    (data / f"{name}.done").touch()


@app.task(acks_late=True, reject_on_worker_lost=True)
def poison():
    os.kill(os.getpid(), signal.SIGKILL)
