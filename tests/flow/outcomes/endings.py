"""An application whose tasks end in every way that Celery knows."""

import os
import signal
import threading

from celery import Celery
from celery.exceptions import Reject

app = Celery("endings")
app.conf.update(task_ignore_result=True, worker_lost_wait=1, broker_connection_retry_on_startup=True)


@app.task
def add(x, y):
    return x + y


@app.task
def misspelt(argument):
    return look_up()


def look_up():
    raise KeyError(f"no login at {os.environ['SHOP_DATABASE']} with {os.environ['SHOP_TOKEN']}")


@app.task(bind=True)
def flaky(self):
    if self.request.retries < 2:
        raise self.retry(countdown=0, exc=OSError("not yet"))


@app.task
def later():
    add.apply((1, 2))


@app.task
def rejects():
    raise Reject("not mine")


@app.task(time_limit=1)
def endless():
    threading.Event().wait(60)


@app.task
def dies():
    os.kill(os.getpid(), signal.SIGKILL)
