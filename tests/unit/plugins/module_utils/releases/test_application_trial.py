"""What the trial of a release finds out beside its settings: its queues, files of SQLite."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import (
    Imported,
    import_check,
    unconsumed_queue_warnings,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import data_folders

from tests.support.celery_faults.library import LIB

pytestmark = pytest.mark.ci

VARIABLES = f"""\
PYTHONPATH="{LIB}"
CELERY_LOADER="rabbitry_loader:Loader"
RABBITRY_QUEUES="default,math"
RABBITRY_QUEUE_TYPE="quorum"
RABBITRY_EXCHANGE="tasks"
"""
CODE = """\
from celery import Celery
app = Celery("shop")
app.config_from_object({settings})
@app.task(name="shop.sell")
def sell(): pass
@app.task(name="shop.print", queue="labels")
def label(): pass
"""
# What a project's settings are to Django; Django itself is in a test of the whole stack.
DJANGO = """\
class settings:
    configured = True
    DATABASES = {{
        "default": {{"ENGINE": "django.db.backends.sqlite3", "NAME": {name!r}}},
        "others": {{"ENGINE": "django.db.backends.postgresql", "NAME": "shop"}},
    }}
"""


def tried(
    release: Path, settings: str = "{'task_serializer': 'json'}", more: str = "", after: str = ""
) -> Imported:
    pytest.importorskip("celery")
    (release / "shop.py").write_text(more + CODE.format(settings=settings) + after)
    variables = release / "celery.env"
    variables.write_text(VARIABLES)
    return import_check("shop", release, Path(sys.executable), "", str(variables))


def test_its_queues_are_told_with_the_first_task_that_goes_there(tmp_path: Path) -> None:
    beat = "'beat_schedule': {'x': {'task': 'y', 'options': {'queue': 'night'}}}"
    queues = tried(tmp_path, f"{{'task_routes': {{'shop.sell': 'sales'}}, {beat}}}").queues
    assert list(queues) == ["default", "labels", "math", "night", "sales"]
    assert {name: queue["task"] for name, queue in queues.items() if queue["task"]} == {
        "labels": "shop.print",
        "sales": "shop.sell",
        "night": "y",
    }
    assert queues["sales"]["arguments"] == {"x-queue-type": "quorum"}


def test_a_queue_that_no_worker_consumes_is_named_with_a_task(tmp_path: Path) -> None:
    (note,) = unconsumed_queue_warnings("shop", tried(tmp_path).queues, ["default", "math"])
    assert note["message"] == "`shop` sends the task `shop.print` to queue `labels`, which no worker consumes"


def test_its_own_queues_are_told_as_it_declares_them(tmp_path: Path) -> None:
    settings = "{'task_queues': [Queue('mails', max_priority=3), Queue('short', durable=False, expires=60)]}"
    queues = tried(tmp_path, settings, "from kombu import Queue\n").queues
    assert queues["mails"] == {
        "task": "",
        "arguments": {"x-max-priority": 3},
        "durable": True,
        "auto_delete": False,
        "bindings": [{"exchange": "tasks", "type": "topic", "key": "mails"}],
    }
    assert (queues["short"]["arguments"], queues["short"]["durable"]) == ({"x-expires": 60000}, False)


def test_sqlite_files_in_the_release_are_found(tmp_path: Path) -> None:
    (tmp_path / "django").mkdir()
    for place, found in (
        ("data/db.sqlite3", ["data/db.sqlite3"]),
        ("/var/tmp/db.sqlite3", []),
        (":memory:", []),
    ):
        name = place if place.startswith(("/", ":")) else str(tmp_path / place)
        (tmp_path / "django/conf.py").write_text(DJANGO.format(name=name))
        assert tried(tmp_path, more="import django.conf\n").databases == found


def test_so_is_one_with_results(tmp_path: Path) -> None:
    for url, found in (("db+sqlite:///results.sqlite", ["results.sqlite"]), ("db+sqlite:////var/x.db", [])):
        assert tried(tmp_path, f"{{'result_backend': '{url}'}}").databases == found


def test_they_lie_outside_of_it_and_stay_for_the_next_one(tmp_path: Path) -> None:
    data, owner = tmp_path / "data", {"user": os.getuid(), "group": os.getgid()}
    data.mkdir()
    for number in (1, 2):
        release = tmp_path / f"release{number}"
        release.mkdir()
        (release / "db.sqlite3").write_text(f"brought by {number}")
        data_folders.keep_databases(release, ["db.sqlite3", "more/db.sqlite3"], data, owner)
        assert (release / "db.sqlite3").read_text() == "brought by 1"
        (release / "more/db.sqlite3").write_text("written")
    assert {path.name for path in data.iterdir()} == {"db.sqlite3", "more-db.sqlite3"}


def test_a_release_that_lacks_what_the_pool_of_a_worker_needs_is_refused(tmp_path: Path) -> None:
    tried(tmp_path)
    given = "shop", tmp_path, Path(sys.executable), "", str(tmp_path / "celery.env")
    with pytest.raises(DeploymentError, match="No module named 'eventlet'") as raised:
        import_check(*given, ["prefork", "eventlet"])
    assert "`eventlet`" in raised.value.hint


HANDLER = "@app.{}.connect\ndef periodic(sender, **_): sender.add_periodic_task(10, sell.s(), name='sell')\n"


@pytest.mark.parametrize(
    ("own", "included", "is_late"),
    [
        (HANDLER.format("on_after_configure"), "", False),
        ("app.conf.timezone\n" + HANDLER.format("on_after_configure"), "", True),
        ("", HANDLER.format("on_after_configure"), True),
        ("", HANDLER.format("on_after_finalize"), False),
        ("app.finalize()\n", HANDLER.format("on_after_finalize"), True),
    ],
)
def test_a_handler_is_named_exactly_when_its_entry_is_missing(
    tmp_path: Path, own: str, included: str, is_late: bool
) -> None:
    (tmp_path / "orders").mkdir()
    (tmp_path / "orders/__init__.py").touch()
    (tmp_path / "orders/tasks.py").write_text("from shop import app, sell\n" + included)
    report = tried(tmp_path, after="app.autodiscover_tasks(['orders'])\n" + own).report
    assert (bool(report["project"]["bad_entries"]), "sell" not in report["schedule"]) == (is_late, is_late)
