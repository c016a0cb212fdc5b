"""Celery's settings, the timeouts that follow from the longest task, and the pinned sets."""

from __future__ import annotations

import importlib
import json
import re
import shutil
import sys
from pathlib import Path
from types import ModuleType

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.brokers import BROKERS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import (
    celery_settings,
    unacknowledged_seconds,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_topology import celery_topology
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import (
    SETS,
    fitting_set,
    judge,
    python_fault,
    required_versions,
    with_pinned_versions,
)

from rabbitry.stack.environment import ROOT

FILES = ROOT / "roles" / "celery_app" / "files"


@pytest.fixture
def stack_settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    """The module as workers import it, beside a document of two queues."""
    for name in ("stack_settings.py", "stack_django.py"):
        shutil.copy(FILES / "lib" / name, tmp_path)
    document = json.dumps(celery_settings(["default", "math"]))
    (tmp_path / "stack_settings.json").write_text(document, encoding="utf-8")
    monkeypatch.syspath_prepend(str(tmp_path))
    monkeypatch.delitem(sys.modules, "stack_settings", raising=False)
    return importlib.import_module("stack_settings")


def test_defaults_are_those_that_lose_no_task() -> None:
    settings = celery_settings(["default"])["settings"]
    assert settings["task_acks_late"] and settings["task_reject_on_worker_lost"]
    assert settings["broker_transport_options"] == {"confirm_publish": True}
    assert (settings["task_default_queue_type"], settings["task_default_exchange_type"]) == (
        "quorum",
        "topic",
    )
    assert settings["worker_prefetch_multiplier"] == 4


@pytest.mark.parametrize("broker", BROKERS)
def test_all_settings_are_known_to_celery(broker: str) -> None:
    defaults = pytest.importorskip("celery.app.defaults")
    known = {name for name, _ in defaults.flatten(defaults.NAMESPACES)}
    assert set(celery_settings(["default"], broker=broker)["settings"]) <= known


def test_redis_gives_no_task_to_another_worker_while_one_may_hold_it() -> None:
    settings = celery_settings(
        ["default"], longest_task=600, prefetch=4, broker="redis", longest_countdown=7200
    )["settings"]
    waits, earlier_tasks = 7200, 5 * 600
    # The shortest one counts for all programs that use the same database.
    for name in ("broker_transport_options", "result_backend_transport_options"):
        assert settings[name]["visibility_timeout"] == waits + earlier_tasks
    assert "confirm_publish" not in settings["broker_transport_options"]


def test_every_option_of_redis_is_one_that_kombu_reads() -> None:
    transport = pytest.importorskip("kombu.transport.redis")
    options = celery_settings(["default"], broker="redis")["settings"]["broker_transport_options"]
    assert set(options) <= set(transport.Channel.from_transport_options)


def test_own_settings_win() -> None:
    settings = celery_settings(["default"], settings={"worker_prefetch_multiplier": 1})["settings"]
    assert settings["worker_prefetch_multiplier"] == 1


def test_old_upper_case_names_are_refused() -> None:
    with pytest.raises(ValueError, match="`CELERY_ACKS_LATE`: "):
        celery_settings(["default"], settings={"CELERY_ACKS_LATE": True})


@pytest.mark.parametrize("queues", [[], "default"])
def test_queues_must_be_a_list_of_names(queues: list[str]) -> None:
    with pytest.raises(ValueError, match="queues is"):
        celery_settings(queues)


def test_older_set_uses_classic_queues_unless_told() -> None:
    assert celery_settings(["default"], celery_set="5.6")["queue_type"] == "classic"
    assert celery_settings(["default"], celery_set="5.6", queue_type="quorum")["queue_type"] == "quorum"


def test_unknown_set_is_refused() -> None:
    with pytest.raises(ValueError, match=r"`4\.4` is not one of 5\.7, 5\.6"):
        celery_settings(["default"], celery_set="4.4")


def test_every_timeout_leaves_room_for_the_longest_task() -> None:
    settings = celery_settings(["default"], longest_task=3600)["settings"]
    assert settings["task_soft_time_limit"] < settings["task_time_limit"] == 3600
    assert unacknowledged_seconds(3600, 4, 0) == 5 * 3600
    assert unacknowledged_seconds(10, 4, 0) == 1800


@pytest.mark.parametrize("seconds", [0, -1, True, "60", 1.5])
def test_longest_task_must_be_whole_seconds(seconds: int) -> None:
    with pytest.raises(ValueError, match="longest_task is"):
        celery_settings(["default"], longest_task=seconds)


def test_workers_declare_queues_as_the_broker_has_them(stack_settings: ModuleType) -> None:
    pytest.importorskip("kombu")
    topology = celery_topology(["default", "math"], "app", "tasks")
    declared = {queue["name"]: queue for queue in topology["queues"]}
    for queue in stack_settings.task_queues:
        assert queue.queue_arguments == declared[queue.name]["arguments"]
        assert (queue.durable, queue.routing_key) == (True, queue.name)
        assert (queue.exchange.name, queue.exchange.type, queue.exchange.durable) == ("tasks", "topic", True)


def test_settings_module_exports_settings_and_nothing_private(stack_settings: ModuleType) -> None:
    names = set(stack_settings.__all__)
    assert {"task_queues", "stack_queue", "task_acks_late", "broker_transport_options"} <= names
    assert not any(name.startswith("_") for name in names)


def test_django_takes_the_same_settings_by_its_own_names(
    stack_settings: ModuleType, monkeypatch: pytest.MonkeyPatch
) -> None:
    celery = pytest.importorskip("celery")
    monkeypatch.delitem(sys.modules, "stack_django", raising=False)
    stack_django = importlib.import_module("stack_django")
    taken = {name: getattr(stack_django, name) for name in stack_django.__all__}
    assert taken.pop("stack_queue") is stack_settings.stack_queue
    # Django heeds upper-case names only.
    assert taken and all(name.isupper() and name.startswith("CELERY_") for name in taken)
    app = celery.Celery("shop", set_as_current=False)
    app.config_from_object(stack_django, namespace="CELERY")
    own = {name: getattr(stack_settings, name) for name in stack_settings.__all__ if name != "stack_queue"}
    assert {name: app.conf[name] for name in own} == own


@pytest.mark.parametrize("celery_set", SETS)
def test_locks_hold_the_versions_of_the_table(celery_set: str) -> None:
    text = (FILES / "locks" / f"{celery_set}.txt").read_text(encoding="utf-8")
    pinned = dict(re.findall(r"^([a-z0-9-]+)==(\S+)", text, re.MULTILINE))
    assert {name: pinned[name] for name in ("celery", "kombu", "redis")} == {
        name: version for name, version in SETS[celery_set].items() if name != "queue_type"
    }
    assert {"flower", "pika", "celery-redbeat"} <= set(pinned)


@pytest.mark.parametrize("lock", ["5.7", "5.6", "uv"])
def test_locks_are_hashed_and_name_no_host(lock: str) -> None:
    text = (FILES / "locks" / f"{lock}.txt").read_text(encoding="utf-8")
    assert "://" not in text
    for entry in re.split(r"\n(?=[a-z])", text.strip()):
        assert "--hash=sha256:" in entry, entry


# Each ran a task, a chord and a countdown task on RabbitMQ 4.0.5, and a plain task behind 20 countdown tasks:
# celery, kombu, redis and the set whose settings and queues they ran with.
RAN = [
    ("5.2.7", "5.2.4", "4.6.0", "5.6"),
    ("5.3.6", "5.3.7", "5.0.8", "5.6"),
    ("5.4.0", "5.6.2", "5.2.1", "5.6"),
    ("5.5.3", "5.5.4", "5.2.1", "5.6"),
    ("5.6.2", "5.6.2", "7.4.0", "5.6"),
    ("5.6.3", "5.6.2", "8.0.1", "5.6"),
    ("5.5.3", "5.5.4", "5.2.1", "5.7"),
    ("5.6.2", "5.6.2", "7.4.0", "5.7"),
    ("5.6.3", "5.7.0", "8.1.0", "5.7"),
    ("5.7.0", "5.7.0", "5.2.1", "5.7"),
    ("5.7.0", "5.7.0", "8.1.0", "5.7"),
]


@pytest.mark.parametrize(("celery", "kombu", "redis", "celery_set"), RAN)
def test_versions_that_ran_together_are_let_through_with_their_set(
    celery: str, kombu: str, redis: str, celery_set: str
) -> None:
    pins = {"celery": celery, "kombu": kombu, "redis": redis, "requests": "2.34.2"}
    assert fitting_set(pins, celery_set) == celery_set
    assert judge(pins, "uv.lock", SETS[celery_set]["queue_type"], "stack_queue_type") is None


@pytest.mark.parametrize(
    ("celery", "kombu", "celery_set"),
    [
        ("5.2.7", "5.2.4", "5.6"),
        ("5.4.0", "", "5.6"),
        ("5.6.3", "5.6.2", "5.6"),
        ("5.6.3", "5.7.0", "5.7"),
        ("5.7.0", "", "5.7"),
        ("5.8.0", "5.8.0", "5.7"),
    ],
)
def test_the_set_is_that_of_the_pinned_celery(celery: str, kombu: str, celery_set: str) -> None:
    assert fitting_set({"celery": celery, "kombu": kombu}) == celery_set


@pytest.mark.parametrize("celery_set", SETS)
@pytest.mark.parametrize("pins", [{}, {"requests": "2"}, {"redis": "5.2.1"}, {"kombu": "5.7.0"}])
def test_pins_that_leave_celery_open_go_with_every_set(pins: dict[str, str], celery_set: str) -> None:
    assert fitting_set(pins, celery_set) == celery_set


@pytest.mark.parametrize(
    ("wanted", "celery_set"),
    [
        ("celery[redis]==5.6.*\nkombu==5.6.*\nredis==7.4.*\n", "5.6"),
        ("celery~=5.5.2 ; python_version > '3'\n", "5.6"),
        ("celery>=5.4,<5.7\n", "5.6"),
        ("celery>=5.4,!=5.5.0\n", "5.7"),
        ("celery>=5.8,<6\n", "5.7"),
        ("celery<6\nkombu\n", "5.7"),
        ("kombu<5.7\n", "5.6"),
        ("celery>5.7.0\n", "5.7"),
        ("celery==5.7.0 --hash=sha256:00\n", "5.7"),
        ("celery @ https://host/celery.whl\nredis\n", "5.7"),
    ],
)
def test_a_range_decides_the_set_as_a_pin_does(wanted: str, celery_set: str) -> None:
    assert fitting_set(required_versions(wanted)) == celery_set


@pytest.mark.parametrize("wanted", ["celery\nredis==4.6.0\n", "celery>=5.3\nredis>=4.1,<5\n"])
def test_an_old_redis_py_gets_a_celery_that_works_with_it(wanted: str) -> None:
    assert fitting_set(required_versions(wanted)) == "5.6"


def test_the_newest_celery_pinned_beside_an_old_redis_py_is_refused() -> None:
    fault = judge({"celery": "5.7.0", "redis": "4.6.0"}, "uv.lock", "", "stack_queue_type")
    assert fault and "stores no result" in fault.message
    assert fault.hint == f"pin redis=={SETS['5.7']['redis']} in `uv.lock`"


def test_a_pinned_kombu_leaves_only_the_celery_that_goes_with_it() -> None:
    assert fitting_set({"kombu": "5.6.2"}) == "5.6"


@pytest.mark.parametrize(("celery", "asked", "chosen"), [("5.4.0", "5.7", "5.6"), ("5.7.0", "5.6", "5.7")])
def test_the_pins_overrule_a_set_that_does_not_go_with_them(celery: str, asked: str, chosen: str) -> None:
    assert fitting_set({"celery": celery}, asked) == chosen


@pytest.mark.parametrize(
    ("celery", "python", "runs"),
    [("5.2.7", "3.11", True), ("5.2.7", "3.12.1", False), ("5.3.6", "3.13", True), ("", "3.13", True)],
)
def test_celery_5_2_is_refused_where_python_cannot_import_it(celery: str, python: str, runs: bool) -> None:
    fault = python_fault({"celery": celery}, python, "uv.lock")
    assert (fault is None) == runs
    assert fault is None or f"does not run on Python {python}" in fault.message


def test_what_leads_takes_the_pins_of_the_application() -> None:
    wanted = "celery<5.7\nkombu<5.7\nredis\nflower\n"
    own = "celery==5.6.3\nkombu<5.7\nredis==8.0.0\nflower\n"
    assert with_pinned_versions(wanted, {"celery": "5.6.3", "redis": "8.0.0", "requests": "2"}) == own
