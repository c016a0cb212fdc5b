"""What the example `django` promises."""

from __future__ import annotations

from tests.support.example import Example
from tests.support.wait import wait_until

ROLLED_BACK = """\
import json, django
django.setup()
from celery.signals import before_task_publish
from django.db import transaction
from orders.models import Order
sent = []
def note(sender, **_):
    sent.append(sender)
before_task_publish.connect(note)
try:
    with transaction.atomic():
        Order.objects.create(customer="lost", cents=1)
        raise KeyError
except KeyError:
    lost = list(sent)
with transaction.atomic():
    Order.objects.create(customer="kept", cents=1)
    early = list(sent)
print(json.dumps([lost, early, sent]))
"""

SCHEDULE = """\
import json
from shop.celery import app
print(json.dumps({name: repr(entry["schedule"]) for name, entry in app.conf.beat_schedule.items()}))
"""


def migrations(example: Example) -> str:
    return example.run("python", "manage.py", "showmigrations", "orders").out


class Django:
    """What it promises, alone or beside others."""

    def test_up_has_made_its_tables(self, example: Example) -> None:
        assert "[X] 0001_initial" in migrations(example)
        left = example.run("python", "manage.py", "makemigrations", "--check", "--dry-run")
        assert "No changes detected" in left.out

    def test_signals_run_in_order_and_queue_their_tasks(self, example: Example) -> None:
        shown = example.run("python", "manage.py", "order", " ada lovelace ", "1250", "--pay").out
        first, *notes = shown.splitlines()
        # pre_save has tidied the name.
        assert first.endswith(" of Ada Lovelace")
        by_signals = [note.strip() for note in notes if "queue" not in note]
        by_tasks = {note.strip() for note in notes if "queue" in note}
        assert by_signals == ["post_save, created", "post_save, changed", "order_paid"]
        # Each by the worker of its queue.
        assert by_tasks == {"confirmed, from queue mails", "invoice made, from queue documents"}

    def test_each_queue_has_its_worker(self, example: Example) -> None:
        ran = "orders.tasks.make_invoice"
        assert ran in example.service("worker", "documents").logs(100)
        assert f"Task {ran}" not in example.service("worker", "default").logs(500)

    def test_a_task_is_queued_once_its_order_is_committed_and_only_then(self, example: Example) -> None:
        assert example.python(ROLLED_BACK) == [[], [], ["orders.tasks.confirm"]]

    def test_beat_sends_by_timedelta_and_knows_the_crontab(self, example: Example) -> None:
        worker = example.service("worker", "default")
        wait_until(lambda: "orders are not paid" in worker.logs(500), 30, "beat counts every 5 seconds")
        schedule = example.python(SCHEDULE)
        assert schedule["count-the-open-orders"] == "datetime.timedelta(seconds=5)"
        assert schedule["close-the-day"].startswith("<crontab: 55 23 * * *")
