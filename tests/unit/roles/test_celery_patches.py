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
from tests.support.celery_faults.each_patch import FOR_QUORUM, EachPatch
from tests.support.celery_faults.library import LIB

ONE_HOST = {
    "CELERY_BROKER_URL": "amqp://app@127.0.0.1/shop",
    "CELERY_RESULT_BACKEND": "redis://127.0.0.1/0",
    "RABBITRY_QUEUE_TYPE": "classic",
}
OF_A_WORKER = sorted(
    {*FAULTS}
    - {"exact_bindings", "shared_lock", "missing_queues", "retry_headers", "renewed_holds", "running_tasks"}
    - {"missing_user"}
)
# {patch: a statement that takes away what the patch relies on}
MOVED = {
    "waiting_sends": "from celery.app.amqp import AMQP; del AMQP._create_task_sender",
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
    "web, no RabbitMQ": ("a_web_server", {**ONE_HOST, "CELERY_BROKER_URL": "memory://"}),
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


@pytest.mark.ci
class TestThisCelery(EachPatch):
    pass


@pytest.mark.parametrize(
    ("case", "names"),
    [
        ("worker", OF_A_WORKER),
        ("worker, own loader", OF_A_WORKER),
        ("worker, one host", {*OF_A_WORKER} - {"sentinel_port", *FOR_QUORUM}),
        ("web", ["confirm_timeout", "refused_commands", "short_countdowns"]),
        ("web, one host", ["confirm_timeout", "refused_commands"]),
        ("web, no RabbitMQ", []),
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
    page = (ROOT / "docs/contributing/celery-patches.md").read_text(encoding="utf-8")
    rows = dict(re.findall(r"^\| `(\w+)` \| ([^|]+) \|", page, re.MULTILINE))
    assert patches.keys() == FAULTS.keys() == rows.keys()
    manual = (ROOT / "docs/reference/celery-patches.md").read_text(encoding="utf-8")
    assert [name for name in patches if f"`{name}`" not in manual] == []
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
