"""`status`, the page, `doctor`, the watcher and the metrics name the same findings in the same evidence."""

from __future__ import annotations

import html
import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import metrics, service
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.full_check import findings_beyond_polls
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.quick_check import Look

from rabbitry.commands.diagnosis import doctor, status
from rabbitry.doctor.collect import StackEvidence
from rabbitry.stack.model import Stack
from rabbitry.status.page import Page
from tests.unit.shared.evidence.quick import BEAT, JUDGE, NOW, WORKER, broker, quick, settings, with_queue
from tests.unit.shared.evidence.task_record import BROKEN, TASK, USUAL, entry, failed, work
from tests.unit.shared.evidence.typed import host_evidence, overview_of, status_evidence, with_sections
from tests.unit.shared.stack.stack_document import document

# The last one is of no release: it is judged because the plan has it.
MORE = ("redis-sentinel", "rabbitry-epmd", "stack-program-web", "stack-backup", "stack-watch", "stack-mailer")
PLAN = document()
PLAN["hosts"][0]["services"] += [{"name": name, "description": name} for name in MORE]
PLAN["apps"][0]["programs"] = [{"name": "web", "service": MORE[2], "host": "localhost", "port": 0}]
STACK = Stack.from_data(PLAN)

DOWN = {
    "rabbitmq-server": "rabbitmq/node_down",
    "redis-server": "redis/server_down",
    "redis-sentinel": "redis/sentinel_down",
    WORKER: "celery/worker_down",
    "stack-worker-math": "celery/worker_down",
    BEAT: "beat/down",
    "stack-flower": "flower/down",
    "stack-program-web": "celery/program_down",
    "stack-watch": "watch/down",
    **dict.fromkeys(("rabbitry-epmd", "stack-backup", "stack-mailer"), "host/service_down"),
}
WAYS: dict[str, dict[str, Any]] = {
    "is stopped": {"state": "stopped"},
    "is missing": {"state": "missing"},
    "does not finish starting": {"state": "starting"},
    "keeps crashing": {"state": "crashing", "restarts": 3, "since": 0},
}
HUNG = {"state": "unhealthy", "reason": "`ready` was not touched for 40 s"}
MEMORY = {"used_memory": 95, "maxmemory": 100, "maxmemory_policy": "noeviction"}
UNCONSUMED = "celery/queue_not_consumed"

# {what happened: (arguments of `quick`, the slugs that every view names)}
FAULTS: dict[str, tuple[dict[str, Any], list[str]]] = {
    "nothing": ({}, []),
    "a backlog": ({"answer": broker(5000)}, []),
    "a user's own dead letters": ({"answer": with_queue("failed", ready=41, for_tasks=False)}, []),
    "an empty queue without a consumer": ({"answer": with_queue("celery")}, []),
    **{
        f"{name} {way}": ({"services": {name: state}}, [slug])
        for name, slug in DOWN.items()
        for way, state in WAYS.items()
    },
    "a new service hangs": ({"services": {"stack-mailer": HUNG}}, ["host/service_down"]),
    "a program is frozen": ({"services": {MORE[2]: {"frozen": True}}}, ["celery/program_down"]),
    "an account is gone": (
        {"services": {"stack-mailer": {"state": "failed", "reason": "its user is unknown"}}},
        ["host/unit_user"],
    ),
    "a worker is frozen": ({"services": {WORKER: {**HUNG, "frozen": True}}}, ["celery/worker_frozen"]),
    "a worker hangs": ({"services": {WORKER: HUNG}}, ["celery/no_answer"]),
    "a worker ends no task": ({"queue_history": {"idle": {"app": {"default": 400.0}}}}, ["celery/no_answer"]),
    "a worker left a queue with tasks": ({"answer": broker(5, 0)}, [UNCONSUMED]),
    "a worker left an empty queue": ({"answer": broker(0, 0)}, [UNCONSUMED]),
    "tasks in an undeclared queue": ({"answer": with_queue("celery", ready=41)}, [UNCONSUMED]),
    "tasks of a stopped worker": (
        {"services": {WORKER: {"state": "stopped"}}, "answer": broker(5, 0)},
        ["celery/worker_down"],
    ),
    "a stopped worker and an undeclared queue": (
        {"services": {WORKER: {"state": "stopped"}}, "answer": with_queue("celery", ready=41)},
        [UNCONSUMED, "celery/worker_down"],
    ),
    "dead letters": ({"answer": with_queue("tasks.dead", ready=100)}, ["celery/dead_letters"]),
    "new dead letters": (
        {"queue_history": {"new_dead_letters": {"app": 1}}, "answer": with_queue("tasks.dead", ready=9)},
        ["celery/new_dead_letters"],
    ),
    "dead letters without end": (
        {"answer": with_queue("tasks.dead", ready=100_005)},
        ["celery/dead_letters_full"],
    ),
    "a task fails now and then": ({"work": work({TASK: USUAL}, [entry(every=900)])}, []),
    "a task fails": ({"work": work({TASK: BROKEN})}, ["celery/task_failing"]),
    "tasks wait": (
        {"answer": broker(50), "queue_history": {"waits": {"app": {"default": 300.0}}}},
        ["celery/tasks_waiting"],
    ),
    "an entry is overdue": ({"work": work({}, [entry(last=-600)])}, ["beat/entry_overdue"]),
    "an entry fails": ({"work": work({}, [entry(every=900)], [failed()])}, ["beat/entry_failing"]),
    "the backup's command fails": (
        {
            "backup": {"name": "20270115-031500", "made": NOW, "status": "1"},
            "services": {"stack-backup": WAYS["keeps crashing"]},
        },
        ["backup/not_copied"],
    ),
    "a queue is gone": (
        {"answer": {**broker(), "queues": broker()["queues"][1:]}},
        ["rabbitmq/definitions_changed"],
    ),
    "a queue has another type": (
        {"answer": with_queue("default", type="classic", consumers=1)},
        ["rabbitmq/inequivalent_arg"],
    ),
    "beat is frozen": ({"services": {BEAT: {**HUNG, "frozen": True}}}, ["beat/frozen"]),
    "beat hangs": ({"services": {BEAT: HUNG}}, ["beat/none_active"]),
    "beat sends nothing": ({"tick": NOW - 100}, ["beat/none_active"]),
    "flower is unhealthy": ({"flower": {"stack-flower": {"healthy": False}}}, ["flower/down"]),
    "flower is silent": ({"flower": {"stack-flower": {"fault": "no answer"}}}, ["flower/down"]),
    "an alarm": ({"answer": broker(alarms=("memory",))}, ["rabbitmq/resource_alarm"]),
    "little disk": ({"answer": broker(disk_free=3e8)}, ["rabbitmq/resource_alarm"]),
    "the broker is silent": ({"answer": {"fault": "no answer"}}, ["rabbitmq/node_down"]),
    "the monitor is refused": ({"answer": {"fault": "401", "status": 401}}, ["rabbitmq/definitions_changed"]),
    "redis is silent": ({"backend": {"fault": "no answer"}}, ["redis/server_down"]),
    "redis has another password": ({"backend": {"fault": "no", "code": "WRONGPASS"}}, ["redis/auth"]),
    "redis cannot save": ({"backend": {"persistence": {"rdb_last_bgsave_status": "err"}}}, ["redis/misconf"]),
    "the append-only file fails": (
        {"backend": {"persistence": {"aof_last_write_status": "err"}}},
        ["redis/misconf"],
    ),
    "redis is nearly full": (
        {"backend": {"memory": MEMORY, "persistence": {"rdb_changes_since_last_save": 0}}},
        ["redis/out_of_memory"],
    ),
}


def test_the_faults_have_every_service_of_the_plan() -> None:
    assert set(DOWN) == {one.name for one in STACK.hosts[0].services}


@pytest.mark.parametrize("name", FAULTS)
def test_all_views_agree(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    given, slugs = FAULTS[name]

    def answer(seconds: float = 0) -> dict[str, Any]:
        services = {one: {} for one in MORE} | given.get("services", {})
        return quick(seconds, **{**given, "services": services})

    overview = overview_of(STACK, {"localhost": answer()})
    printed = json.loads(json.dumps(overview.document()))
    page = str(Page(overview, status.faults_of(overview), NOW))

    # `doctor` has the same answers as two of its sections.
    sections = {"pulse": {"services": answer()["services"]}, "servers": answer(), "logs": {}, "processes": []}
    collected = StackEvidence(STACK, [host_evidence("localhost", NOW, sections)], (), {})

    monkeypatch.setattr(metrics, "workers_seen", lambda look: {})
    watcher = service.Watcher(replace(settings(), stack=PLAN), tmp_path, lambda _: ())
    for second in range(0, 400, 100):
        watcher.step(Look(status_evidence(answer(second))))
    sent = [one for message in service.history(tmp_path) for one in message["findings"]]

    views = {
        "status": [one["slug"] for one in printed["faults"]],
        "page": re.findall(r"\[(\w+/\w+)\]", page),
        "doctor": [one.slug for one in doctor.examine(collected, doctor.choose(()))],
        "watcher": [one["slug"] for one in sent],
        "metrics": re.findall(r'^rabbitry_finding\{slug="([^"]+)"', watcher.page.text, re.M),
    }
    assert {view: sorted(found) for view, found in views.items()} == dict.fromkeys(views, slugs)
    assert printed["healthy"] is (not slugs) and printed["verdict"]["line"] in html.unescape(page)
    state = printed["verdict"]["state"]
    assert (state == "findings") is bool(slugs) and (state == "nothing_wrong") is ("nothing wrong" in page)
    assert (
        doctor.document(collected, doctor.examine(collected, doctor.choose(())), 0, 0)["verdict"]["state"]
        == state
    )
    of_metrics = re.findall(r'^rabbitry_verdict\{state="(\w+)"\} 1', watcher.page.text, re.M)
    assert of_metrics == [state] or (slugs and not of_metrics), "without its broker no host judges the tasks"
    assert {one["hint"] for one in printed["faults"]} == {one["command"] for one in sent}


ENDED = {"host": "localhost", "port": 1, "code": 10, "error": "certificate has expired"}
REFUSED = {"fault": "HTTP 401: Not_Authorized", "status": 401}
SILENT = {"answer": {"fault": "no answer"}}
CLOSED = {"username": "app", "vhost": "app", "code": -1, "text": "[Errno 111] Connection refused"}
# {trouble: (what a poll sees, the further sections of `doctor`, the beginning of the only command)}
CAUSES: dict[str, tuple[dict[str, Any], dict[str, Any], str]] = {
    "certificates have ended": (
        {**SILENT, "backend": {"fault": "no answer"}},
        {"certificates": {"served": {"amqp": ENDED, "redis": ENDED}, "files": {}}},
        "./inv certificates --renew",
    ),
    "only the API is silent": (SILENT, {}, "./inv logs rabbitmq-server   # the cause is not known"),
    "all ports are closed": (
        SILENT,
        {"rabbitmq": {"login": {"app": CLOSED}}},
        "./inv restart rabbitmq-server",
    ),
    "the broker's database has ended": (
        {"answer": REFUSED},
        {
            "rabbitmq": {
                **REFUSED,
                "login": {"app": {**CLOSED, "text": "[Errno 104] Connection reset by peer"}},
            }
        },
        "./inv restart rabbitmq-server",
    ),
    "redis is frozen": ({"services": {"redis-server": {"frozen": True}}}, {}, "./inv fix redis/server_down"),
    "a disk is full": (
        {"services": {"redis-server": {"state": "failed"}}},
        {"system": {"disks": [{"path": "/var/lib/redis", "free": 0, "total": 2**30}]}},
        "df -h",
    ),
}


@pytest.mark.parametrize("name", CAUSES)
def test_all_views_have_the_command_of_the_cause(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    given, sections, wanted = CAUSES[name]
    seen = quick(**given)
    evidence = with_sections(status_evidence(seen), **sections)
    collected = StackEvidence(JUDGE.stack, [evidence], (), {})
    (command,) = [one.command for one in doctor.examine(collected, doctor.choose(()))]
    assert command.startswith(wanted)

    monkeypatch.setattr(status.collect, "from_hosts", lambda *_, **__: collected)
    overview = status._with_causes(None, overview_of(JUDGE.stack, {"localhost": seen}))
    assert {one.hint for one in status.faults_of(overview)} == {command}

    monkeypatch.setattr(metrics, "workers_seen", lambda look: {})
    watcher = service.Watcher(settings(), tmp_path, lambda _: findings_beyond_polls(JUDGE, evidence))
    for second in (0, 100, 200, 5 * 3600):
        watcher.step(Look(status_evidence(quick(second, **given))))
    sent = {(one["state"], one["command"]) for told in service.history(tmp_path) for one in told["findings"]}
    assert sent == {("new", command), ("again", command)}
