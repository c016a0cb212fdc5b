"""The application in README's pictures: a shop with mixed work, which sends its mails by SMTP."""

import random
import smtplib
import threading

from celery import Celery
from celery.schedules import crontab

RATES = {"EUR": 1.0, "USD": 0.9}
MAIL_HOST, MAIL_PORT = "127.0.0.1", 2525

app = Celery("shop")
app.conf.task_default_queue = "orders"
app.conf.task_ignore_result = True
app.conf.task_routes = {"shop.send_mail": {"queue": "mails"}, "shop.render_*": {"queue": "documents"}}
app.conf.beat_schedule = {
    "sync-stock": {"task": "shop.sync_stock", "schedule": 20},
    "clean-carts": {"task": "shop.clean_carts", "schedule": 300},
    "nightly-report": {"task": "shop.render_report", "schedule": crontab(hour=4, minute=0)},
}


def work(seconds):
    threading.Event().wait(seconds * random.lognormvariate(0, 0.4))


@app.task
def place_order(price=20):
    work(0.04)
    return price * RATES["EUR"]


@app.task(autoretry_for=(TimeoutError,), retry_backoff=1)
def charge_card():
    work(0.3)
    if random.random() < 0.03:
        raise TimeoutError("the bank did not answer")


@app.task
def send_mail():
    work(0.15)
    with smtplib.SMTP(MAIL_HOST, MAIL_PORT, timeout=10) as server:
        server.sendmail("shop@example.org", "ada@example.org", "Subject: Your order\n\nThank you.")


@app.task
def render_invoice():
    work(1.2)


@app.task
def render_report():
    work(5)


@app.task
def sync_stock():
    work(0.8)


@app.task
def clean_carts():
    work(0.5)
