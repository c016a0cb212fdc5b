"""`status` finds what runs but does not work, and says it in sentences, tables and JSON."""

from __future__ import annotations

import copy
import json
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age

from rabbitry.stack.model import Stack
from rabbitry.status.services import size, tables
from rabbitry.status.work import AppWork
from tests.unit.shared.evidence.typed import overview_of
from tests.unit.shared.stack.stack_document import application, document, stack

STACK = stack()
NAMES = [service.name for service in STACK.hosts[0].services]
PORTS = {"stack-worker-default": [40001, 40002], "stack-worker-math": [40003]}


def _queue(name: str, **counts: int) -> dict[str, Any]:
    return {"vhost": "app", "name": name, "type": "quorum", **counts}


def _pulse() -> dict[str, Any]:
    return {
        "host": "localhost",
        "time": 1000.0,
        "versions": {"app": {"celery": "5.7.0", "flower": "2.2.0"}},
        "services": {
            name: {
                "running": True,
                "state": "running",
                "pid": 10 + number,
                "since": 900.0,
                "restarts": 0,
                "listens": [5672] if name == "rabbitmq-server" else [],
                "from": PORTS.get(name, []),
            }
            for number, name in enumerate(NAMES)
        },
        "broker": {
            "versions": {"rabbitmq": "4.0.5", "erlang": "27"},
            "alarms": [],
            "delayed": {"app": 3},
            "nodes": [
                {"name": "rabbit@localhost", "mem_used": 2**20, "mem_limit": 2**30, "disk_free": 2**30}
                | {"disk_free_limit": 50 * 2**20}
            ],
            "queues": [
                {
                    "vhost": "app",
                    "name": "default",
                    "type": "quorum",
                    "ready": 1,
                    "unacknowledged": 0,
                    "consumers": 1,
                },
                {
                    "vhost": "app",
                    "name": "math",
                    "type": "quorum",
                    "ready": 0,
                    "unacknowledged": 2,
                    "consumers": 2,
                },
            ],
            "consumers": [
                {"vhost": "app", "queue": "default", "peer": 40001, "prefetch": 8},
                {"vhost": "app", "queue": "math", "peer": 40001, "prefetch": 8},
                {"vhost": "app", "queue": "math", "peer": 40003, "prefetch": 8},
            ],
        },
        "backend": {
            "keys": 0,
            "versions": {"redis": "8.0.2"},
            "memory": {"used_memory": 2**20, "maxmemory": 0, "maxmemory_policy": "noeviction"},
            "persistence": {"rdb_last_bgsave_status": "ok", "rdb_changes_since_last_save": 4},
        },
        "flower": {"stack-flower": {"healthy": True}},
    }


def _said(pulse: dict[str, Any]) -> list[str]:
    overview = overview_of(STACK, {"localhost": pulse})
    return [overview.sentence(one) for one in overview.findings]


def test_a_healthy_stack_has_no_fault() -> None:
    assert _said(_pulse()) == []


def test_a_worker_that_runs_but_does_not_consume_is_named() -> None:
    pulse = _pulse()
    pulse["broker"]["consumers"].pop()
    assert _said(pulse) == ["`stack-worker-math` is running, but takes no tasks from the queue `math`"]


def test_consumers_are_counted_where_connections_cannot_be_seen() -> None:
    pulse = _pulse()
    for service in pulse["services"].values():
        service["from"] = []
    assert _said(pulse) == []
    pulse["broker"]["queues"][1]["consumers"] = 1
    assert _said(pulse) == [
        "`stack-worker-default` is running, but takes no tasks from the queue `math`",
        "`stack-worker-math` is running, but takes no tasks from the queue `math`",
    ]


@pytest.mark.parametrize(
    ("path", "value", "said"),
    [
        (("broker", "alarms"), ["memory"], "RabbitMQ has raised its memory alarm and blocks publishers"),
        (("broker",), {"fault": "the management API is silent"}, "the management API is silent"),
        (
            ("backend", "persistence", "aof_last_write_status"),
            "err",
            "Redis refuses writes: its last append-only write failed (aof_last_write_status:err)",
        ),
        (("flower", "stack-flower"), {"healthy": False}, "stack-flower reports that it is not healthy"),
        (("broker", "queues"), [], "the vhost `app` has no queue `default`"),
    ],
)
def test_a_fault_is_one_sentence(path: tuple[str, ...], value: Any, said: str) -> None:
    pulse = copy.deepcopy(_pulse())
    place = pulse
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
    assert _said(pulse)[0] == said


def test_services_that_are_not_there_need_up() -> None:
    """As after a first `up` that failed early: no log has a word of them."""
    pulse = _pulse()
    for name in ("stack-worker-math", "stack-beat"):
        pulse["services"][name] |= {"running": False, "state": "missing", "since": 0}
    found = overview_of(STACK, {"localhost": pulse}).document()["faults"]
    assert [(one["message"], one["hint"]) for one in found] == [
        ("stack-beat is missing on localhost", "./inv up"),
        ("stack-worker-math is missing on localhost", "./inv up"),
    ]


def test_a_service_that_ends_after_each_start_is_named_while_it_runs() -> None:
    pulse = _pulse()
    pulse["services"]["stack-beat"] |= {"restarts": 9, "since": 997.0}
    assert _said(pulse) == ["stack-beat is crashing on localhost (restarted 9 times)"]
    pulse["services"]["stack-beat"]["since"] = 900.0
    assert _said(pulse) == []


def test_a_host_that_could_not_be_asked_is_a_fault() -> None:
    overview = overview_of(STACK, {})
    fault = overview.findings[0]
    assert (fault.wrong, fault.command) == ("host localhost gave no answer", "./inv doctor")
    assert tables(overview, 0.0)
    assert overview.document()["healthy"] is False


def test_a_silent_broker_does_not_speak_for_the_others() -> None:
    silent = {**_pulse(), "broker": {"fault": "the management API is silent"}}
    assert overview_of(STACK, {"q1": silent, "q2": _pulse()}).broker.answered
    assert overview_of(STACK, {"q1": silent}).broker.fault


def test_an_application_has_the_queues_of_its_own_vhost_only() -> None:
    data = document()
    data["apps"] = [application("shop"), application("blog", db=1)]
    pulse = {**_pulse(), "versions": {"shop": {"celery": "5.7.0"}, "blog": {"celery": "5.6.2"}}}
    for kind in ("queues", "consumers"):
        pulse["broker"][kind] = [{**one, "vhost": "blog"} for one in pulse["broker"][kind]]
    pulse["broker"]["delayed"] = {"shop": 0, "blog": 3}
    overview = overview_of(Stack.from_data(data), {"localhost": pulse})
    assert "the vhost `shop` has no queue `default`" in [one.wrong for one in overview.findings]
    shop, blog = (AppWork(overview, app, 1000.0).queue_table().rows for app in overview.stack.apps)
    assert not shop and [row.cells[0] for row in blog] == ["(countdown)", "default", "math"]
    assert overview.version(overview.stack.hosts[0], "stack-beat-blog") == "5.6.2"


def test_the_document_is_json_and_complete() -> None:
    told = json.loads(json.dumps(overview_of(STACK, {"localhost": _pulse()}).document()))
    assert told["healthy"] is True
    assert [service["name"] for service in told["services"]] == NAMES
    assert told["workers"][1]["consumes"] == ["math"]
    versions = {service["name"]: service["version"] for service in told["services"]}
    assert versions["rabbitmq-server"] == "4.0.5"
    assert versions["redis-server"] == "8.0.2"
    assert versions["stack-flower"] == "2.2.0"
    assert versions["stack-worker-math"] == "5.7.0"


def test_the_tables_name_state_ports_depths_and_memory() -> None:
    overview = overview_of(STACK, {"localhost": _pulse()})
    workers, services, servers = tables(overview, now=1000.0)
    assert services.rows[0].cells == (
        "localhost",
        "rabbitmq-server",
        "running",
        "2 min",
        "10",
        "4.0.5",
        "5672",
    )
    assert workers.rows[0].cells == ("stack-worker-default", "localhost", "default, math", "default, math")
    queues = AppWork(overview, STACK.app, 1000.0).queue_table()
    assert queues.rows[1].cells == ("default", "quorum", "1", "0", "1", "-")
    assert queues.rows[0].cells[:3] == ("(countdown)", "-", "3")
    assert servers.rows[1].cells == ("redis", "-", "1.0 MiB noeviction", "4 changes to save")


@pytest.mark.parametrize(("state", "is_marked"), [("resting", False), ("stopped", True)])
def test_a_service_that_rests_for_dev_is_not_marked(state: str, is_marked: bool) -> None:
    pulse = _pulse()
    pulse["services"]["stack-beat"] |= {"state": state, "running": False}
    _, services, _ = tables(overview_of(STACK, {"localhost": pulse}), now=1000.0)
    assert [row.cells[1] for row in services.rows if row.is_wrong] == ["stack-beat"] * is_marked


def test_the_release_in_use_is_shown_and_a_failed_one_is_not() -> None:
    use = {
        "release": "0123456789abcdef",
        "venv": "v",
        "since": 940.0,
        "by": "deploy",
        "run": "1",
        "failed": "",
    }
    uses = [{**use, "kept": True}, {**use, "release": "f" * 16, "failed": "it is ill", "kept": True}]
    pulse = {**_pulse(), "releases": {"app": {"uses": uses, "before": None}}}
    overview = overview_of(STACK, {"localhost": pulse})
    (row,) = tables(overview, now=1000.0)[0].rows
    assert row.cells == (STACK.app.module, "localhost", "01234567", "60 s", "deploy")
    assert overview.document()["releases"]["localhost"]["app"]["uses"] == uses


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(0, "0 s"), (41, "41 s"), (192, "3 min 12 s"), (3600, "1 h"), (7500, "2 h 5 min"), (781200, "9 d 1 h")],
)
def test_an_age_has_two_units(seconds: float, text: str) -> None:
    assert age(seconds) == text


@pytest.mark.parametrize(("amount", "text"), [(512, "512 B"), (1536, "1.5 KiB"), (3 * 2**30, "3.0 GiB")])
def test_a_size_is_readable(amount: float, text: str) -> None:
    assert size(amount) == text


def test_the_document_has_no_figures_of_a_silent_server_and_no_fault_of_one_that_answers() -> None:
    silent = {"broker": {"fault": "refused"}, "backend": {"fault": "no", "code": "WRONGPASS"}}
    told = overview_of(STACK, {"localhost": _pulse() | silent}).document()
    assert {name: told[name] for name in silent} == silent
    told = overview_of(STACK, {"localhost": _pulse()}).document()
    assert (told["broker"]["alarms"], told["backend"]["keys"]) == ([], 0)
    assert not {"fault", "status", "code"} & {*told["broker"], *told["backend"]}
    assert told["services"][0]["restarts"] == 0 and "from" in told["services"][0]
    assert "running" not in overview_of(STACK, {}).document()["services"][0]
