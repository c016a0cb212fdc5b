"""The application of each situation. A task's effect is a line in the file `effects`."""

import fcntl
import json
import os
import socket
import time
from importlib import import_module
from pathlib import Path
from threading import Event

from celery import Celery, signals

HERE = Path(__file__).parent
app = Celery("shop")
SETTINGS = json.loads((HERE / "settings.json").read_text())
LEDGER = Path(SETTINGS.pop("ledger"))
if zone := SETTINGS.pop("time_zone"):
    import_module("table").set_up(LEDGER, zone)
app.conf.update(SETTINGS)


def note(name, number):
    with (LEDGER / name).open("a") as lines:
        lines.write(f"{number} {time.time()}\n")


def page(_, respond):
    note("servers", os.getppid())
    respond((LEDGER / "page").read_text(), [])
    return []


@app.task
def work(number, seconds=0):
    note("starts", number)
    Event().wait(seconds)
    note("effects", number)


@app.task
def periodic():
    note("periodic", 0)


@app.task(rate_limit="4/m")
def limited(number):
    work(number)


@app.task(bind=True, default_retry_delay=1)
def flaky(self, number):
    note("starts", number)
    if self.request.retries < 2:
        raise self.retry()
    work(number)


@app.task
def forward(**options):
    app.send_task(**options, ignore_result=True)


@app.task
def fetch():
    one, _other = socket.socketpair()
    one.recv(1)


@app.task
def lock_twice():
    with (LEDGER / "lock").open("w") as first, (LEDGER / "lock").open("w") as second:
        fcntl.flock(first, fcntl.LOCK_EX)
        fcntl.flock(second, fcntl.LOCK_EX)


@app.task
def wait_for_subtask():
    work.apply_async((-1,), countdown=2).get(disable_sync_subtasks=False)


@signals.before_task_publish.connect(sender="shop.periodic")
def crash(**_):
    if (LEDGER / "beat-crashes").exists():
        os._exit(1)


@signals.task_prerun.connect
def report_to_a_server_that_hangs(**_):
    if (LEDGER / "handler-hangs").exists():
        Event().wait()
