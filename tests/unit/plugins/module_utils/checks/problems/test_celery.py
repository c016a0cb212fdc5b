"""The checks of workers and applications, on evidence as it was recorded on broken hosts."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.celery import no_answer
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import unheeded_settings

from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import app_evidence
from tests.unit.shared.stack.stack_document import document

STACK = Stack.from_data(document())
WORKER = STACK.app.workers[0]
HOST, SERVICE = WORKER.host, WORKER.service
NODE = f"{WORKER.name}@web1"
NOW = 1_795_460_700.0
UNIT = f"{SERVICE}.service"
COMMAND = (
    "/opt/rabbitry/venvs/22ae5a93bb28209f/bin/python /opt/rabbitry/venv/bin/celery"
    " -A sample worker -n default@%h -Q default,math -P prefork -l INFO -I rabbitry_probe --concurrency=2"
)
URLS = {
    "CELERY_BROKER_URL": {"url": "amqp://app:**@127.0.0.1:5672/app", "unquoted": []},
    "CELERY_RESULT_BACKEND": {"url": "redis://:**@127.0.0.1:6379/0", "unquoted": []},
}


def process(**more: Any) -> dict[str, Any]:
    facts = {"pid": 1090, "user": "celery", "name": "celery", "command": COMMAND, "service": "", "unit": UNIT}
    return {**facts, "state": "S", "files": 1024, **more}


def application(**more: Any) -> dict[str, Any]:
    answering = {
        f"{one.name}@{'web1' if one.host == HOST else one.host}": one.queues for one in STACK.app.workers
    }
    return {
        "python": "3.13.5",
        "packages": {"celery": "5.7.0"},
        "error": "",
        "shadows": [],
        "variables": URLS,
        "hostname": "web1",
        "main": "sample",
        "broker": URLS["CELERY_BROKER_URL"]["url"],
        "backend": URLS["CELERY_RESULT_BACKEND"]["url"],
        "broker_error": "",
        "backend_error": "",
        "conf": {"accept_content": ["json"], "task_ignore_result": False},
        "tasks": ["sample.tasks.add"],
        "schedule": {"tick": "sample.tasks.add"},
        "sends_to": [*STACK.app.queues],
        "ignored": [],
        "nodes": {name: [*queues] for name, queues in answering.items()},
        **more,
    }


def evidence(
    *log: str, state: str = "running", since: float = NOW - 300, restarts: int = 0, **sections: Any
) -> Evidence:
    pulse = {
        "running": state == "running", "state": state, "enabled": True, "pid": 1090, "since": since,
        "restarts": restarts, "reason": "",
    }  # fmt: skip
    return app_evidence(
        HOST,
        NOW,
        {
            "pulse": {"services": {one.service: pulse for one in STACK.app.workers if one.host == HOST}},
            "logs": {SERVICE: list(log)},
            "processes": [process()],
            "app": application(),
            **sections,
        },
    )


def judge(slug: str, seen: Evidence) -> Finding | None:
    """The first finding of a check."""
    found = checks()[f"celery/{slug}"](STACK, seen)
    return next(iter(found), None) if isinstance(found, list) else found


MINE = [slug.partition("/")[2] for slug in checks() if slug.startswith("celery/")]


@pytest.mark.parametrize("slug", MINE)
def test_a_healthy_host_has_none_of_them(slug: str) -> None:
    assert judge(slug, evidence()) is None


@pytest.mark.parametrize("slug", MINE)
def test_a_host_of_which_nothing_is_known_has_none_of_them(slug: str) -> None:
    assert judge(slug, app_evidence(HOST, NOW)) is None
    found = judge(slug, app_evidence("elsewhere", NOW, {"app": {"fault": "no word"}}))
    assert found is None or found.blind


LOST = "[… ERROR/MainProcess] Process 'ForkPoolWorker-1' pid:1225 exited with 'signal 9 (SIGKILL)'"
MIXED = "celery.exceptions.ImproperlyConfigured: Cannot mix new and old setting keys, please rename"


@pytest.mark.parametrize(
    ("slug", "seen", "wrong"),
    [
        ("worker_down", evidence(state="stopped"), f"{SERVICE} is stopped"),
        (
            "worker_frozen",
            evidence(processes=[process(state="T")]),
            f"process 1090 of `{SERVICE}` was suspended",
        ),
        ("no_answer", evidence(app=application(nodes={})), f"its Celery node `{NODE}` does not answer"),
        (
            "queue_not_consumed",
            evidence(app=application(sends_to=[*STACK.app.queues, "urgent"])),
            "no worker consumes from the queue `urgent`",
        ),
        (
            "root_pickle",
            evidence(app=application(conf={"accept_content": ["pickle", "json"]})),
            "accepts messages serialized with pickle",
        ),
        (
            "wrong_app",
            evidence(app={"error": "ModuleNotFoundError: No module named 'sample'"}),
            "cannot be imported: ModuleNotFoundError: No module named 'sample'",
        ),
        (
            "wrong_app",
            evidence(app={"fault": "`/opt/rabbitry/venv/bin/python` is not there"}),
            "is not installed: `/opt/rabbitry/venv/bin/python` is not there",
        ),
        (
            "shadow_module",
            evidence(app={"error": "ImportError: x", "shadows": ["/opt/rabbitry/current/celery.py"]}),
            "`/opt/rabbitry/current/celery.py` shadows the package",
        ),
        (
            "mixed_settings",
            evidence(app={"error": MIXED}),
            "mixes old and new setting names: Cannot mix new and old setting keys",
        ),
        (
            "ignored_settings",
            evidence(app=application(ignored=["the setting `A` has no effect", "nor has `B`"])),
            "the setting `A` has no effect",
        ),
        ("backend_amqp", evidence(app=application(backend="amqp://")), "the result backend is `amqp://`"),
        ("backend_amqp", evidence(app=application(broker="rpc://")), "the broker is `rpc://`"),
        (
            "url_special_characters",
            evidence(app={"variables": {"CELERY_BROKER_URL": {"url": "amqp://app:**@h", "unquoted": ["#"]}}}),
            "the password in `CELERY_BROKER_URL` has #, which must be percent-encoded",
        ),
        ("result_disabled", evidence(app=application(backend="")), "has no result backend"),
        (
            "connection_refused",
            evidence(
                app=application(
                    broker="amqp://app:**@127.0.0.1:5999/app",
                    broker_error="ConnectionRefusedError: [Errno 111] Connection refused",
                )
            ),
            "`amqp://app:**@127.0.0.1:5999/app`, does not answer",
        ),
        (
            "connection_refused",
            evidence(app=application(backend_error="redis.exceptions.TimeoutError: Timeout: timed out")),
            "the result backend of `sample`",
        ),
        (
            "unregistered_task",
            evidence("Received unregistered task of type 'sample.missing'."),
            "has no task `sample.missing`",
        ),
        (
            "unregistered_task",
            evidence("Received unregistered task of type 'sample.tasks.add'."),
            "runs older code than the release",
        ),
        (
            "slow_child",
            evidence("Timed out waiting for UP message from <ForkProcess(ForkPoolWorker-3)>", LOST),
            "need longer than `worker_proc_alive_timeout` to start",
        ),
        ("worker_lost", evidence(LOST), f"a child process of `{SERVICE}` was killed"),
        (
            "serializer",
            evidence("ContentDisallowed: Refusing to deserialize untrusted content of type pickle"),
            "discarded a message whose serializer it does not accept",
        ),
    ],
)
def test_a_problem_is_named_with_its_thing_and_value(slug: str, seen: Evidence, wrong: str) -> None:
    found = judge(slug, seen)
    assert found is not None and wrong in found.wrong


@pytest.mark.parametrize("slug", ["no_answer", "queue_not_consumed"])
def test_a_worker_that_has_just_started_may_be_silent(slug: str) -> None:
    assert judge(slug, evidence(since=NOW - 3, app=application(nodes={}))) is None


def test_a_worker_keeps_the_host_name_of_its_start() -> None:
    assert judge("no_answer", evidence(app=application(hostname="dhcp-17.cafe.example"))) is None


def test_the_worker_of_another_host_does_not_answer_for_this_one() -> None:
    twins = [replace(one, host="web2") for one in STACK.app.workers]
    two_hosts = replace(STACK, apps=(replace(STACK.app, workers=(*STACK.app.workers, *twins)),))
    seen = evidence(app=application(nodes={f"{one.name}@web2": [] for one in twins}))
    assert no_answer(two_hosts, seen) is not None


def test_a_queue_is_not_missed_while_a_worker_is_silent() -> None:
    assert judge("queue_not_consumed", evidence(app=application(nodes={}))) is None


def test_an_application_that_ignores_all_results_needs_no_backend() -> None:
    seen = evidence(app=application(backend="", conf={"task_ignore_result": True}))
    assert judge("result_disabled", seen) is None


def test_what_a_worker_said_before_it_ended_is_no_evidence_of_the_present() -> None:
    assert judge("worker_lost", evidence(LOST, state="stopped")) is None


def queue(name: str, messages: int = 3, consumers: int = 0, **more: Any) -> dict[str, Any]:
    facts = {"vhost": STACK.app.vhost, "name": name, "ready": messages, "consumers": consumers}
    return {**facts, "for_tasks": True, **more}


def broker(*queues: dict[str, Any]) -> dict[str, Any]:
    return {"queues": [queue(name, consumers=2) for name in STACK.app.queues] + list(queues)}


def test_a_queue_that_was_declared_once_and_has_messages_is_named() -> None:
    """Also on a broker's host, which has no application to ask."""
    left = broker(queue("old", 369), queue("older", 1))
    for seen in (evidence(rabbitmq=left), app_evidence(HOST, NOW, {"rabbitmq": left})):
        assert [one.wrong for one in checks()["celery/queue_not_consumed"](STACK, seen)] == [
            "no worker consumes from the queue `old` (369 waiting)",
            "no worker consumes from the queue `older` (1 waiting)",
        ]


@pytest.mark.parametrize(
    "other",
    [
        queue("empty", messages=0),
        queue("read", consumers=1),
        queue("tasks.dead", for_tasks=False),
        queue("celery_delayed_3"),
        queue("theirs", vhost="reports"),
    ],
)
def test_other_queues_without_a_worker_are_left_in_peace(other: dict[str, Any]) -> None:
    assert judge("queue_not_consumed", evidence(rabbitmq=broker(other))) is None


def test_the_hint_has_the_lines_by_which_a_worker_consumes_the_queue() -> None:
    found = judge("queue_not_consumed", evidence(app=application(sends_to=["celery"])))
    assert found is not None
    assert yaml.safe_load(found.command.split("`")[1]) == {"stack_queues": [*STACK.app.queues, "celery"]}
    assert found.by_hand and "stack_workers:" not in found.command


def test_a_queue_that_a_worker_has_and_does_not_take_is_fixed_by_the_fix() -> None:
    nodes = {name: queues[1:] for name, queues in application()["nodes"].items()}
    found = judge("queue_not_consumed", evidence(app=application(nodes=nodes)))
    assert found is not None and not found.by_hand


@pytest.mark.parametrize(
    ("state", "restarts", "age", "said"),
    [
        ("running", 7, 3, f"{SERVICE} is crashing (restarted 7 times)"),
        ("starting", 7, 0, f"{SERVICE} is crashing (restarted 7 times)"),
        ("running", 7, 300, None),
        ("running", 1, 3, None),
    ],
)
def test_a_worker_that_ends_after_each_start_is_down_while_it_runs(
    state: str, restarts: int, age: int, said: str | None
) -> None:
    seen = evidence(state=state, since=NOW - age, restarts=restarts)
    found = judge("worker_down", seen)
    assert (found and found.wrong) == said


@pytest.mark.parametrize("backend", ["", "disabled://"])
def test_an_application_without_results_is_no_fault_where_the_inventory_wants_it(backend: str) -> None:
    """By `stack_app_results: settings`, or by a variable in `stack_app_environment`."""
    chosen = evidence(app=application(backend=backend, results_chosen=True))
    assert judge("result_disabled", chosen) is None
    assert judge("result_disabled", evidence(app=application(backend=backend, results_chosen=False)))


@pytest.mark.parametrize(
    ("url", "told"),
    [
        ("redis://:**@127.0.0.1:6379/0", True),
        ("redis://:**@127.0.0.1:6379/5", False),
        ("db+sqlite:///x", False),
    ],
)
def test_a_result_backend_that_the_inventory_gives_hides_no_setting(url: str, told: bool) -> None:
    said = unheeded_settings.notes("sample", [{"name": "result_backend", "new": "", "why": "environment"}])
    variables = {"CELERY_RESULT_BACKEND": {"url": url, "unquoted": []}}
    seen = evidence(app=application(ignored=[one["message"] for one in said], variables=variables))
    assert bool(judge("ignored_settings", seen)) is told


def test_a_silent_worker_has_stalled_only_if_it_has_lost_redis_as_its_broker() -> None:
    lost = "consumer: Connection to broker lost. Trying to re-establish the connection..."
    check, silent = checks()["celery/redis_reconnect_stall"], application(nodes={})
    on_redis = replace(STACK, brokers=(), endpoints=replace(STACK.endpoints, amqp=None))
    (found,) = check(on_redis, evidence(lost, app=silent))
    assert found.command.startswith(f"./inv restart {SERVICE} ")
    assert not check(STACK, evidence(lost, app=silent))
    assert not check(on_redis, evidence(app=silent))
    assert not check(on_redis, evidence(lost, app=application()))
