"""Tasks of three kinds, which write their numbers into a file for their queue when they begin."""

import os
import threading
from pathlib import Path

from celery import Celery, Task
from celery.worker.request import Request
from celery_batches import Batches
from kombu import Exchange, Queue

VERSION = 0


def plain_queue(name):
    return Queue(name, Exchange(name), name, queue_arguments={"x-queue-type": os.environ["KIND"]})


app = Celery("shop")
app.conf.update(task_ignore_result=True, worker_prefetch_multiplier=8)
if "PLAIN" in os.environ:
    app.conf.task_queues = [plain_queue(os.environ["PLAIN"])]


def place(name):
    return Path(os.environ["RABBITRY_DATA"], name)


def note(name, number):
    with place(name).open("a") as file:
        file.write(f"{number}\n")


def work(name, number):
    note(name, number)
    threading.Event().wait(0.15)


class OwnRequest(Request):
    def on_accepted(self, *arguments, **options):
        super().on_accepted(*arguments, **options)
        place("accepted").touch()


class WithOwnRequest(Task):
    Request = OwnRequest


@app.task(base=Batches, flush_every=100, flush_interval=0.5)
def batched(requests):
    for request in requests:
        note(*request.args)
    note(f"{requests[0].args[0]}.batches", len(requests))


ordinary = app.task(name="shop.ordinary")(work)
own = app.task(name="shop.own", base=WithOwnRequest)(work)
