"""An application with mixed work. A task fails while a file of its name is in the folder BROKEN."""

import random
import threading
from pathlib import Path
from smtplib import SMTPRecipientsRefused

from celery import Celery
from celery.schedules import crontab

VERSION = 1
BROKEN = Path("/srv/broken")


class Visits:
    """An argument that cannot be serialized while its file is there, so that beat cannot send its entry."""

    def __json__(self):
        work("count_visits", 0)
        return "visits"


app = Celery("shop")
app.conf.task_default_queue = "orders"
app.conf.task_ignore_result = True
app.conf.task_routes = {"shop.send_mail": {"queue": "mails"}, "shop.render_*": {"queue": "documents"}}
app.conf.beat_schedule = {
    "sync-stock": {"task": "shop.sync_stock", "schedule": 20},
    "count-visits": {"task": "shop.count_visits", "schedule": 30, "args": [Visits()]},
    "clean-carts": {"task": "shop.clean_carts", "schedule": 300},
    "nightly-report": {"task": "shop.render_report", "schedule": crontab(hour=4, minute=0)},
}


def work(name, seconds):
    threading.Event().wait(seconds * random.lognormvariate(0, 0.4))
    if (BROKEN / name).exists():
        raise ConnectionError((BROKEN / name).read_text().strip())


@app.task
def place_order():
    work("place_order", 0.04)


@app.task(autoretry_for=(TimeoutError,), retry_backoff=1)
def charge_card():
    work("charge_card", 0.3)
    if random.random() < 0.03:
        raise TimeoutError("the bank did not answer")


@app.task
def send_mail():
    work("send_mail", 0.15)
    if random.random() < 0.02:
        raise SMTPRecipientsRefused("550 no such user")


@app.task
def render_invoice():
    work("render_invoice", 1.2)


@app.task
def render_report():
    work("render_report", 5)


@app.task
def sync_stock():
    work("sync_stock", 0.8)


@app.task
def clean_carts():
    work("clean_carts", 0.5)


@app.task
def count_visits(counter):
    work(counter, 0.1)
