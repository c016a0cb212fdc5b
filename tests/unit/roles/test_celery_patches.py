"""The patches with the Celery of this environment: faults, the switch, and releases that they do not fit.

tests/flow/patches has the other releases of Celery.
"""

from __future__ import annotations

import re
import runpy
import subprocess
import sys

import pytest

from rabbitry.stack.environment import ROOT
from tests.support.celery_faults import cases
from tests.support.celery_faults.cases import FAULTS, SWITCH
from tests.support.celery_faults.library import LIB

ONE_HOST = {
    "CELERY_BROKER_URL": "amqp://app@127.0.0.1/shop",
    "CELERY_RESULT_BACKEND": "redis://127.0.0.1/0",
    "RABBITRY_QUEUE_TYPE": "classic",
}
# {patch that only quorum queues need: the first Celery without its fault}
FOR_QUORUM = {
    **dict.fromkeys(("short_countdowns", "retry_queue", "quorum_prefetch"), (6,)),
    "missing_queues": (5, 6),
    "retry_headers": (5, 6, 3),
}
OF_A_WORKER = sorted({*FAULTS} - {"exact_bindings", "shared_lock", "missing_queues", "retry_headers"})
# {patch: a statement that takes away what the patch relies on}
MOVED = {
    "refused_commands": "import amqp; del amqp.Channel.basic_publish_confirm;"
    "amqp.Connection.confirm_publish = property(lambda _: False, lambda *_: None)",
    "sentinel_port": "del redis.Sentinel.discover_master",
    "delivery_limit": "from celery.worker.request import Request; del Request._context",
    "gathered_events": "import kombu.asynchronous; del kombu.asynchronous.Hub.call_later",
    "command_queue": "import kombu.pidbox; del kombu.pidbox.Mailbox.get_queue",
    "delayed_delivery": "import celery.worker.consumer.delayed_delivery as d;"
    "del d.DelayedDelivery._validate_broker_urls",
}
CASES = {
    "worker": ("a_worker", {}),
    "worker, own loader": ("a_worker", {"CELERY_LOADER": "app"}),
    "worker, one host": ("a_worker", ONE_HOST),
    "web": ("a_web_server", {"CELERY_RESULT_BACKEND": ONE_HOST["CELERY_RESULT_BACKEND"]}),
    "web, one host": ("a_web_server", ONE_HOST),
    "web, managed": ("a_web_server", {**ONE_HOST, "CELERY_BROKER_URL": "amqps://app@q1/shop"}),
    "all off": ("a_worker", {SWITCH: "all"}),
    "two off": ("a_worker", {SWITCH: "Command-Queue, gathered_events"}),
    "misspelt": ("a_worker", {SWITCH: "comand_queue"}),
    "Celery 6": ("a_worker", {"BEFORE": "celery.__version__ = kombu.__version__ = '6.0.0rc1'"}),
    **{f"{name} moved": ("a_worker", {"BEFORE": statement}) for name, statement in MOVED.items()},
}


@pytest.fixture(scope="module")
def python():
    return sys.executable


@pytest.fixture(scope="module")
def found(python, tmp_path_factory):
    return cases.play(python, tmp_path_factory.mktemp("patches"), CASES)


class EachPatch:
    """What every Celery must pass; the file of a subclass has the fixture `python`."""

    @pytest.fixture(scope="class")
    @classmethod
    def told(cls, python, tmp_path_factory):
        return cases.play(python, tmp_path_factory.mktemp("patches"), cases.CASES)

    @pytest.mark.parametrize("name", FAULTS)
    def test_a_patch_is_applied_where_its_fault_is_and_ends_it(self, told, name):
        without, patched = told[f"{name} off"], told[name]
        assert name not in without["applied"]
        if name in ("delayed_delivery", "exact_bindings") and patched["celery"] < [5, 5]:
            assert without["seen"] == "no such step" and name not in patched["applied"]
        elif name in FOR_QUORUM and patched["celery"] < [5, 5]:
            assert name not in patched["applied"]
        elif name in FOR_QUORUM and tuple(patched["celery"]) >= FOR_QUORUM[name]:
            assert without["seen"] == FAULTS[name][1] and name not in patched["applied"]
        else:
            assert (without["seen"], patched["seen"]) == FAULTS[name]
        assert [line for line in patched["log"] if "hint:" in line] == []

    def test_a_refused_task_is_still_an_error(self, told):
        assert told["refused_messages"]["seen"] == ["", "tasks"]

    def test_a_class_in_broker_transport_is_still_lost_in_a_failover(self, told):
        """Otherwise that setting could replace the patch `refused_commands`."""
        assert told["own_transport"]["seen"] == [True, False]

    def test_a_worker_that_stops_sends_the_events_that_have_gathered(self, told):
        assert told["last_events"]["seen"] == [0, 1]

    def test_redis_has_no_dead_letters_and_a_task_that_always_kills_its_child_fails(self, told):
        why = "given up after 20 returns to the queue"
        assert told["redis"]["seen"] == [20, [["a", why]]]
        assert f"Task shop.leak[a] {why}: (1,) {{}}" in told["redis"]["log"]

    def test_the_loader_gives_its_defaults_at_each_reading_of_settings(self, told):
        assert told["settings_read_twice"]["seen"] == [["default", "tasks"], ["math", "tasks"]]

    def test_no_import_brings_a_patch(self, told):
        assert (told["only_settings"]["seen"], told["only_settings"]["applied"]) == ([], [])


@pytest.mark.ci
class TestThisCelery(EachPatch):
    pass


@pytest.mark.parametrize(
    ("case", "names"),
    [
        ("worker", OF_A_WORKER),
        ("worker, own loader", OF_A_WORKER),
        ("worker, one host", {*OF_A_WORKER} - {"sentinel_port", *FOR_QUORUM}),
        ("web", ["refused_commands", "short_countdowns"]),
        ("web, managed", ["refused_commands"]),
        ("web, one host", []),
        ("all off", []),
        ("two off", {*OF_A_WORKER} - {"command_queue", "gathered_events"}),
        ("misspelt", OF_A_WORKER),
        ("Celery 6", ["sentinel_port"]),
    ],
)
@pytest.mark.ci
def test_a_program_gets_the_patches_that_it_needs_and_the_switch_leaves(found, case, names):
    assert found[case]["applied"] == sorted(names)


def test_a_worker_logs_its_patches(found):
    assert found["worker"]["log"] == [f"Rabbitry's patches in this worker: {', '.join(OF_A_WORKER)}"]
    assert found["all off"]["log"] == ["Rabbitry's patches in this worker: none"]


def test_a_misspelt_name_is_told_once_with_the_right_ones(found):
    [warning] = [line for line in found["misspelt"]["log"] if "`comand_queue`" in line]
    assert "command_queue" in warning


@pytest.mark.parametrize("name", MOVED)
def test_a_patch_whose_target_has_moved_is_left_out_with_a_warning(found, name):
    told = found[f"{name} moved"]
    assert told["seen"] == 1, "the worker goes on"
    assert told["applied"] == sorted({*OF_A_WORKER} - {name})
    assert len([line for line in told["log"] if f"patch `{name}` does not fit" in line]) == 1


def test_each_patch_has_a_scene_and_a_row_of_the_manual_with_its_versions():
    patches = runpy.run_path(str(LIB / "rabbitry_patches.py"))["PATCHES"]
    page = (ROOT / "docs/reference/celery-patches.md").read_text(encoding="utf-8")
    rows = dict(re.findall(r"^\| `(\w+)` \| ([^|]+) \|", page, re.MULTILINE))
    assert patches.keys() == FAULTS.keys() == rows.keys()
    for name, patch in patches.items():
        since, before = (".".join(map(str, version or ())) for version in (patch.since, patch.before))
        assert rows[name] == f"{patch.package} from {since}" + (f", before {before}" if before else "")


@pytest.mark.parametrize(("off", "expected"), [("gathered_events", "True True"), ("all", "False False")])
def test_with_all_patches_off_no_request_is_wrapped_for_giving_back(off, expected):
    code = (
        "import rabbitry_give_back as it, celery.worker.control as control;"
        "print('rabbitry_give_back' in control.Panel.data, it.task_received.has_listeners())"
    )
    printed = subprocess.check_output(
        [sys.executable, "-B", "-c", code], cwd=LIB, env={SWITCH: off}, text=True
    )
    assert printed.strip() == expected
