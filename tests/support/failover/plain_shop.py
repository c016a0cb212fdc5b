"""An application with Celery's defaults, whose tasks write their numbers into a file of their host.

`send` sends tasks of all kinds while the file GO exists, and prints each send that has returned.
"""

import itertools
import threading
from pathlib import Path

from celery import Celery

RUNS, SLOW, GO = (Path("/srv/orders", name) for name in ("runs", "slow", "go"))
RETRIES = 3

app = Celery("shop")
app.conf.update(task_ignore_result=True, task_routes={"shop.mail": {"queue": "mails"}})


@app.task(name="shop.note")
def note(number):
    if SLOW.exists():
        threading.Event().wait(1)
    with RUNS.open("a", encoding="utf-8") as runs:
        runs.write(f"{number}\n")


@app.task(name="shop.mail")
def mail(number):
    note(number)


@app.task(name="shop.report", bind=True, max_retries=RETRIES)
def report(self, number):
    if self.request.retries < RETRIES:
        # Three seconds pass two of the broker's queues for countdowns.
        raise self.retry(countdown=3)
    note(number if self.request.delivery_info["routing_key"].endswith("reports") else f"{number}-misrouted")


SENDS = {
    "plain": note.delay,
    "routed": mail.delay,
    "countdown": lambda number: mail.apply_async([number], countdown=7),
    "short": lambda number: note.apply_async([number], countdown=0.5),
    "retried": lambda number: report.apply_async([number], queue="reports"),
}


def send(prefix, kinds):
    for count, kind in enumerate(itertools.cycle(kinds)):
        if not GO.exists():
            return
        number = f"{prefix}-{kind}-{count}"
        try:
            SENDS[kind](number)
        except Exception as error:
            print("refused", number, type(error).__name__, flush=True)
        else:
            print("returned", number, flush=True)
        threading.Event().wait(0.1)
