"""An application with its schedule in the settings, routes, and tasks that end in each way."""

import os
import signal
import threading
from datetime import date
from decimal import Decimal

from celery import Celery
from celery.exceptions import Ignore
from celery.schedules import crontab


def route(name, args, kwargs, options, **_):
    return {"queue": "mails"} if kwargs.get("urgent") else None


app = Celery("shop")
app.conf.update(timezone="Europe/Berlin", task_routes=[route, {"shop.mail": {"queue": "mails"}}])
app.conf.beat_schedule = {
    "often": {"task": "shop.add", "schedule": 3, "args": (1, 2)},
    "nightly report": {"task": "shop.echo", "schedule": crontab(minute=30, hour=4), "args": ["s3cret"]},
    "broken": {"task": "shop.divide", "schedule": 4, "args": (1, 0)},
    "unsendable": {"task": "shop.add", "schedule": 4},
}


@app.on_after_finalize.connect
def more_entries(sender, **_):
    sender.add_periodic_task(3600, add.s(20, 22), name="added")


@app.task
def add(x, y=0):
    return x + y


@app.task
def divide(x, y):
    return x / y


@app.task
def echo(*args, **kwargs):
    return {"args": args, "kwargs": kwargs}


@app.task(bind=True)
def mail(self, to: str, *, token="s3cret"):
    return [to, self.request.delivery_info["routing_key"]]


@app.task(ignore_result=True)
def quiet():
    return {"day": date(2030, 1, 2), "sum": Decimal("1.10")}


@app.task(bind=True)
def flaky(self):
    if not self.request.retries:
        raise self.retry(countdown=1, exc=OSError("not yet"))
    return "at last"


@app.task(bind=True, ignore_result=True)
def replaced(self):
    return self.replace(add.s(3, 4))


@app.task
def ignored():
    raise Ignore


@app.task(ignore_result=True)
def killed():
    os.kill(os.getpid(), signal.SIGKILL)


@app.task(time_limit=1, ignore_result=True)
def endless():
    threading.Event().wait()


@app.task(name="everywhere")
def everywhere():
    return "shop"
