"""The application of each situation. A task's effect is a line in the file `effects`."""

import fcntl
import json
import socket
import time
from pathlib import Path
from threading import Event

from celery import Celery, signals

HERE = Path(__file__).parent
app = Celery("shop")
app.conf.update(json.loads((HERE / "settings.json").read_text()))


@app.task
def work(number, seconds=0):
    Event().wait(seconds)
    with (HERE / "effects").open("a") as effects:
        effects.write(f"{number} {time.time()}\n")


@app.task(rate_limit="4/m")
def limited(number):
    work(number)


@app.task(bind=True, default_retry_delay=1)
def flaky(self, number):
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
    with (HERE / "lock").open("w") as first, (HERE / "lock").open("w") as second:
        fcntl.flock(first, fcntl.LOCK_EX)
        fcntl.flock(second, fcntl.LOCK_EX)


@app.task
def wait_for_subtask():
    work.apply_async((-1,), countdown=2).get(disable_sync_subtasks=False)


@signals.task_prerun.connect
def report_to_a_server_that_hangs(**_):
    if (HERE / "handler-hangs").exists():
        Event().wait()
