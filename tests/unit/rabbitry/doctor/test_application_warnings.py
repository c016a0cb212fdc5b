"""Warnings about an application: a real import of a small project, judged as `up` and `doctor` do."""

from __future__ import annotations

import json
import sys
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import import_check

from rabbitry.doctor.application_warnings import of_project, warnings
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import app_evidence
from tests.unit.shared.projects.app_code import HEAD, MAIL
from tests.unit.shared.stack import stack_document

pytestmark = pytest.mark.ci

STACK = stack_document.stack()
OTHER = "from shop import app\n@app.task\ndef old_carts(): pass\n"
HEALTHY = {
    "shop.py": HEAD
    + MAIL
    + """
class Awaiting(Task):
    def __call__(self, *args): return asyncio.run(self.run(*args))
@app.task(base=Awaiting)
async def fetch(url): pass
def in_loop(function):
    @functools.wraps(function)
    def run(*args): return asyncio.run(function(*args))
    return run
@app.task
@in_loop
async def wrapped(url): pass
@app.task(bind=True, autoretry_for=(OSError,), rate_limit="100/s")
def bound(job, x): raise job.retry(countdown=60)
class Report(Task):
    name = "shop.report"
    def run(self): pass
app.register_task(Report())
routes = {"billing.charge": {"queue": "billing"}, "shop.*": "default", "gone.*": "math"}
app.conf.task_routes = [routes, [(__import__("re").compile("gone"), {"queue": "math"})]]
app.conf.beat_schedule = {
    "x": {"task": "shop.mail", "schedule": crontab(hour="9-17"), "args": [BeatLazyFunc(str)]},
    "y": {"task": "celery.backend_cleanup", "schedule": crontab(hour=3, minute="0-59")},
    "z": {"task": "shop.bound", "schedule": 5, "kwargs": {"x": 1}},
}
app.conf.worker_max_memory_per_child = 2**21
def order(queue, channel):
    app.send_task("billing.charge", queue="billing")
    theirs = app.signature("billing.refund")
    theirs.apply_async(queue="refunds")
    mail.apply_async(queue=queue)
    channel.queue_declare(queue="raw")
""",
    "tests/test_shop.py": "from shop import mail\nmail.apply_async(queue='testing', countdown=10**9)\n",
    "tasks.py": "from invoke import task\n@task\ndef build(c): pass\n",
    "broken.py": "queue = (",
}


def imported(folder: Path, files: dict[str, str]) -> dict[str, Any]:
    """The report of the project `shop`."""
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return dict(import_check("shop", folder, Path(sys.executable), "", "").report)


def said(report: dict[str, Any], stack: Stack = STACK) -> list[str]:
    found = of_project(stack, stack.per_app()[0], report["project"])
    return [" | ".join([one.message, *one.log, one.hint]) for one in found]


def test_a_healthy_project_gets_no_warning_and_no_queue_of_others(tmp_path: Path) -> None:
    report = imported(tmp_path, HEALTHY)
    assert said(report) == [] and list(report["queues"]) == ["default"]


def test_a_worker_without_tasks_is_named_with_the_module_that_has_them(tmp_path: Path) -> None:
    (warning,) = said(imported(tmp_path, {"shop.py": HEAD, "jobs/runner.py": OTHER}))
    assert "have none of the project's tasks" in warning and 'include=["jobs.runner"]' in warning


def test_each_fault_of_a_project_has_its_warning_at_up_and_in_doctor(tmp_path: Path) -> None:
    code = """
app.conf.task_always_eager = True
app.conf.beat_schedule = {"nightly": {"task": "cleanup.old_carts", "schedule": 60}}
app.conf.task_routes = [{"shop.mial": {"queue": "math"}}, lambda *_, **__: None]
@app.task(rate_limit="2/m")
def crawl(page): pass
@app.task(autoretry_for=(OSError,))
async def fetch(url): pass
@app.task
def rows(): yield 1
@app.task
def unbound(self, x): pass
@app.task(bind=True)
def add(x, y): return x + y
@app.task(bind=True)
def empty(): pass
"""
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code, "cleanup.py": OTHER})
    unknown, eager, never, limited = said(report)
    assert "beat's entry `nightly` sends the task `cleanup.old_carts`" in unknown
    assert "`task_routes` has the task `shop.mial`" in unknown and 'include=["cleanup"]' in unknown
    assert "task_always_eager" in eager and "`rate_limit` of `shop.crawl`, 2/m" in limited
    assert [part.split("`")[1] for part in never.split(" | ")[:-1]] == [
        f"shop.{name}" for name in ("add", "empty", "fetch", "rows", "unbound")
    ]
    evidence = app_evidence("localhost", 0, {"app": {"project": report["project"]}})
    found = {slug for slug, check in checks().items() if slug[:4] == "appl" and check(STACK, evidence)}
    assert found == {
        f"application/{one}" for one in ("unknown_task", "eager", "task_never_runs", "rate_limit")
    }

    (tmp_path / "applications.json").write_text(json.dumps({"app": {"report": report}}))
    environment: Any = SimpleNamespace(state=tmp_path, project=None)
    assert len(warnings(environment, STACK)) == 4 and warnings(environment, STACK, "other") == []


def test_a_rate_limit_on_its_own_worker_holds_up_nothing(tmp_path: Path) -> None:
    code = '@app.task(rate_limit="2/m", queue="math")\ndef crawl(page): pass\n'
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code})
    workers = tuple(replace(one, queues=(one.name,)) for one in STACK.app.workers)
    assert len(said(report)) == 1
    assert said(report, replace(STACK, apps=(replace(STACK.app, workers=workers),))) == []


def test_queues_that_only_calls_name_are_served_or_warned_of(tmp_path: Path) -> None:
    code = """
class Queues(enum.Enum):
    LOW = "low"
BULK = "bulk"
def order(is_urgent):
    mail.apply_async(queue="mails")
    chain(mail.s(1).set(queue=Queues.LOW), mail.si(2)).apply_async(queue="a" if is_urgent else "b")
    app.send_task("shop.mail", queue="by-name")
"""
    view = (
        "from shop import BULK, mail\nNIGHT = 'night'\nmail.s().set(queue=BULK)\nmail.signature(queue=NIGHT)"
    )
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code, "web/views.py": view})
    assert list(report["queues"]) == ["default", "a", "b", "bulk", "by-name", "low", "mails", "night"]
    texts = said(report)
    assert len(texts) == 7 and all("stack_workers" in text for text in texts)
    assert any("queue `mails`, to which `sample` sends shop.mail in shop.py" in text for text in texts)


def test_a_countdown_that_the_broker_does_not_allow_is_named(tmp_path: Path) -> None:
    code = "def remind(): mail.apply_async(eta=datetime.now() + timedelta(days=1), countdown=2 * 60)\n"
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code})
    on_redis = replace(STACK, endpoints=replace(STACK.endpoints, amqp=None))
    assert said(report, replace(on_redis, apps=(replace(STACK.app, consumer_timeout=0),))) == []
    (warning,) = said(report, replace(STACK, apps=(replace(STACK.app, consumer_timeout=1800),)))
    assert "shop.py sends a task with a countdown of 86400 s" in warning
    assert "RabbitMQ disconnects a worker that holds a task for more than 1800 s" in warning
    assert "`stack_longest_countdown: 86400`" in warning
    assert said(report) == []


def test_a_worker_that_is_full_of_countdowns_is_named_while_tasks_wait() -> None:
    def found(ready: int, idle: dict[str, int]) -> Any:
        app = {"nodes": {"a@web1": ["default"], "b@web1": ["math"]}, "idle_with_countdowns": idle}
        queues = [{"name": "default", "vhost": STACK.app.vhost, "ready": ready, "unacknowledged": 8}]
        evidence = app_evidence("localhost", 0, {"app": app, "rabbitmq": {"queues": queues}})
        return checks()["application/full_of_countdowns"](STACK, evidence)

    assert "`a@web1` holds 8 countdown tasks and runs nothing, while 3 wait" in found(3, {"a@web1": 8}).wrong
    assert (found(0, {"a@web1": 8}), found(3, {}), found(3, {"b@web1": 8})) == (None, None, None)


def test_limits_that_cannot_work_with_a_pool_are_named(tmp_path: Path) -> None:
    code = """
app.conf.worker_max_memory_per_child = 512
@app.task(queue="math", time_limit=5, soft_time_limit=4)
def fetch(url): pass
"""
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code})

    def with_pool(pool: str) -> str:
        workers = [replace(worker, queues=(worker.name,)) for worker in STACK.app.workers]
        workers = [replace(worker, pool=pool) if worker.name == "math" else worker for worker in workers]
        (warning,) = said(report, replace(STACK, apps=(replace(STACK.app, workers=tuple(workers)),)))
        return warning

    assert "`threads` of the worker `math` ignores `time_limit` and `soft_time_limit`" in with_pool("threads")
    assert "ignores `worker_max_memory_per_child` of `sample`" in with_pool("threads")
    assert "ignores `soft_time_limit` of `shop.fetch`" in with_pool("gevent")
    assert "is 512 KiB" in with_pool("prefork") and "ignores" not in with_pool("prefork")


@pytest.mark.parametrize(
    ("setting", "pool", "late", "expected"),
    [
        ("broker_heartbeat=10", "solo", True, 1),
        ("broker_heartbeat=10", "solo", False, 0),
        ("broker_heartbeat=10", "threads", True, 0),
        ("broker_heartbeat=0", "solo", True, 0),
        ("", "solo", True, 0),
    ],
)
def test_a_heartbeat_that_a_solo_worker_cannot_send_is_named(tmp_path, setting, pool, late, expected) -> None:
    code = f"app.conf.update({setting})\n@app.task(queue='math', acks_late={late})\ndef train(): pass\n"
    report = imported(tmp_path, {"shop.py": HEAD + MAIL + code})
    workers = [replace(worker, queues=(worker.name,)) for worker in STACK.app.workers]
    workers = [replace(worker, pool=pool) if worker.name == "math" else worker for worker in workers]
    warnings = said(report, replace(STACK, apps=(replace(STACK.app, workers=tuple(workers)),)))
    assert len(warnings) == expected and all(
        "`shop.train` is redelivered again and again" in one for one in warnings
    )


def test_entries_of_the_schedule_that_cannot_be_meant_are_named(tmp_path: Path) -> None:
    code = """
app.conf.beat_schedule = {
    "few": {"task": "shop.mail", "schedule": 5},
    "odd": {"task": "shop.mail", "schedule": 5, "args": [object()]},
    "night": {"task": "shop.mail", "schedule": crontab(hour=3), "args": ["ann"]},
}
"""
    (warning,) = said(imported(tmp_path, {"shop.py": HEAD + MAIL + code}))
    assert "`few` can never send `shop.mail`: missing a required argument: 'to'" in warning
    assert "`odd` can never send" in warning and "`night` sends `shop.mail` sixty times" in warning


def test_addresses_that_fail_or_are_another_application_s_are_named() -> None:
    address = {"name": "LOCKS", "kind": "Redis", "place": "127.0.0.1:6379", "is_of_stack": True, "error": ""}
    shared = replace(STACK, apps=(replace(STACK.app, name="shop", db=2, broker_db=13),))

    def warned(stack: Stack, other_database: str = "", **differing: str) -> str:
        project = {"routes": {"a": ""}, "sends_to": {}, "other_database": other_database}
        return "".join(said({"project": {**project, "addresses": [address | differing]}}, stack))

    assert warned(shared, database="2") == warned(STACK, database="1") == ""
    assert warned(shared, database="10", name="CACHES['default']") == ""
    assert "shares Redis database 2 with results" in warned(shared, database="2", name="CACHES['default']")
    on_redis = replace(shared, endpoints=replace(shared.endpoints, amqp=None))
    assert "database 13 with waiting tasks" in warned(on_redis, database="13", name="$CACHE_URL")
    beside = replace(shared, apps=(shared.app, replace(STACK.app, name="blog", db=1)))
    assert "uses database 1 of the stack's Redis" in warned(beside, database="1")
    assert warned(shared, database="1") == warned(beside, database="3") == ""
    assert "the stack's Redis at 127.0.0.1:6379, as set in `LOCKS`: no" in warned(
        shared, database="2", error="no"
    )
    assert "`db.sqlite3`, and not that of DATABASE_URL" in warned(STACK, "db.sqlite3", database="0")


@pytest.mark.parametrize(
    ("db", "others", "managed", "is_apart"),
    [(7, (), (), True), (8, (), (), False), (1, (9,), (), False), (0, (), ("redis-server",), False)],
    ids=["a free database", "the eighth project", "another application's", "managed"],
)
def test_a_cache_is_told_where_the_applications_own_address_is_that_of_the_results(
    db, others, managed, is_apart
):
    apps = [replace(STACK.app, name=f"app{number}", db=number) for number in (db, *others)]
    stack = replace(STACK, apps=tuple(apps), managed=managed)

    def warned(database):
        cache = {"name": "CACHES['default']", "kind": "Redis", "is_of_stack": True, "error": ""}
        project = {"routes": {"a": ""}, "addresses": [cache | {"database": str(database)}]}
        return list(of_project(stack, stack.per_app()[0], project))

    (warning,) = warned(db)
    assert "clearing the cache deletes them" in warning.message and warned(15) == []
    assert ("`stack_app_redis_url` has the same database" in "".join(warning.log)) != is_apart
    assert ("{{ stack_app_redis_url }}" in warning.hint) == is_apart


@pytest.mark.parametrize(
    ("own", "old"),
    [
        ('"redis://:hush@old.invalid"', "redis://old.invalid:6379/0"),
        ('os.getenv("CELERY_BROKER_URL", "amqp://old.invalid/shop")', "amqp://old.invalid:5672/shop"),
        ('"redis://new.invalid:6379/3"', ""),
        ('os.getenv("CELERY_BROKER_URL")', ""),
        ('os.environ["REDIS_URL"]', ""),
    ],
)
def test_the_import_tells_a_broker_that_the_stack_has_replaced(tmp_path: Path, own: str, old: str) -> None:
    (tmp_path / "shop.py").write_text(f"import os\n{HEAD}{MAIL}app.conf.broker_url = {own}\n")
    (variables := tmp_path / "variables").write_text(
        'CELERY_BROKER_URL="redis://:pw@new.invalid/3"\nREDIS_URL="redis://:pw@new.invalid/8"\n'
    )
    report = import_check("shop", tmp_path, Path(sys.executable), "", str(variables)).report
    assert report["project"]["old_broker"] == old and said(report) == []
    assert (
        f"2 tasks of `{STACK.app.module}` wait at {old}"
        in said({"project": report["project"] | {"left_behind": 2}})[0]
    )
