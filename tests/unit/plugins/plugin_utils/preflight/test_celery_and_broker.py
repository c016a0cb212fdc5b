"""Each Celery on each broker: what the broker permits, and that the hints of refusals lead to a pass."""

from __future__ import annotations

import functools
import itertools
import re
from dataclasses import dataclass, replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.deprecated_features import FEATURES
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fault import Fault
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import application, broker
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.managed import managed_logins
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.lock import Packages
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import required_versions

from tests.unit.shared.stack.healthy_model import HEALTHY, SEEN
from tests.unit.shared.stack.plans import planned

CELERY = [
    "celery",
    "celery<5.5",
    "celery~=5.5.2",
    *(f"celery=={version}" for version in ("5.3.6", "5.4.0", "5.5.3", "5.6.3", "5.7.0")),
]
OTHERS = ["", "kombu==5.7.0", "redis==4.6.0"]
BROKERS = ["redis", "3.8.9", "3.10.8", "4.2.9", "4.4.1", "managed"]
URL = "amqp://me:pw@mq.example.org/v"


@functools.cache
def planned_app(requirements: str, **decided: str):
    facts = {"app": {"pins": required_versions(requirements)}}
    (app,) = planned(stored={"application_facts": facts}, **decided).apps
    return app


@dataclass(frozen=True)
class Case:
    """A project and its stack. The managed broker has upstream's defaults until it gets `lines`."""

    requirements: str
    queue_type: str
    asked: str
    broker: str
    lines: tuple[str, ...] = ()

    def faults(self) -> list[Fault]:
        pins = required_versions(self.requirements)
        decided = {"stack_queue_type": self.queue_type, "stack_celery_set": self.asked}
        decided |= {"stack_broker": "redis"} if self.broker == "redis" else {}
        app = planned_app(self.requirements, **decided)
        source = Application(celery=pins, packages=Packages(origin="requirements.txt"))
        found = list(application.judge_celery({}, app, source, {**HEALTHY, **decided}))
        if self.broker == "managed":
            asked = managed_logins.probe_request({**HEALTHY, "stack_broker_url": URL}, [app], celery=[pins])
            if asked["rabbitmq"]["transient"] and not self.lines:
                seen = dict.fromkeys(("address", "username", "vhost", "text"), "mq")
                seen |= {"server": "rabbitmq", "why": "transient"}
                found += managed_logins.judge([seen], asked, "web1", exists=False)[0]
        elif self.broker != "redis":
            packages = {"rabbitmq-server": {"installed": "", "candidate": self.broker}}
            found += broker.judge_broker({**SEEN, "packages": packages}, "web1", "")
        return found

    def after(self, hint: str) -> Case:
        """What a user makes of a hint; one that this does not understand fails the test."""
        if found := re.fullmatch(r"pin (\w+)(==\S+) in `requirements.txt`", hint):
            pinned = re.sub(rf"(?m)^{found[1]}\b.*", found[1] + found[2], self.requirements)
            return replace(self, requirements=pinned)
        if found := re.fullmatch(r"write `stack_queue_type: (\w+)`", hint):
            return replace(self, queue_type=found[1])
        if "`stack_rabbitmq_source: vendor`" in hint:
            return replace(self, broker=HEALTHY["stack_rabbitmq_vendor_version"])
        lines = re.findall(r"`(deprecated_features\.permit\.\w+ = true)`", hint)
        assert lines, hint
        return replace(self, lines=tuple(lines))


@pytest.mark.parametrize("celery", CELERY)
def test_each_hint_ends_its_refusal_and_none_leads_back(celery: str) -> None:
    for other, *stack in itertools.product(OTHERS, ("", "classic", "quorum"), ("", "5.6", "5.7"), BROKERS):
        case, met = Case(f"{celery}\n{other}", *stack), []
        while faults := case.faults():
            assert faults[0].hint not in met, (case, met)
            met.append(faults[0].hint)
            case = case.after(faults[0].hint)
        # What the user has not decided is never a reason.
        is_plain = not stack[0] and stack[2] not in ("3.8.9", "managed") and "redis" not in other
        assert not (is_plain and met), (case, met)


@pytest.mark.parametrize(
    ("case", "reason"),
    [
        (Case("celery==5.4.0", "quorum", "", "4.4.1"), "cannot consume quorum queues"),
        (Case("celery<5.5", "quorum", "5.7", "3.10.8"), "cannot consume quorum queues"),
        (Case("kombu==5.3.7", "quorum", "", "3.10.8"), "cannot consume quorum queues"),
        (Case("celery==5.5.3", "", "", "managed"), "refuses to create the remote control queues"),
        (Case("celery==5.4.0", "quorum", "", "redis"), ""),
        (Case("celery==5.5.3", "quorum", "5.6", "4.4.1"), ""),
        (Case("celery~=5.5.2", "quorum", "", "4.4.1"), ""),
        (Case("celery==5.6.3", "", "", "managed"), ""),
    ],
)
def test_only_what_cannot_run_a_task_is_refused(case: Case, reason: str) -> None:
    assert [reason in fault.message for fault in case.faults()] == ([True] if reason else [])


@pytest.mark.parametrize(
    ("host", "decided", "permits"),
    [
        ({"broker_release": "4.3.6-1"}, {}, True),
        # Homebrew and dnf do not say which release comes; the next run must not change the file.
        ({"broker_release": ""}, {}, True),
        ({"broker_release": "4.2.5", "permits_deprecated": True}, {}, True),
        ({"broker_release": "3.12.1", "permits_deprecated": True}, {}, False),
        ({"broker_release": "4.0.5-6"}, {}, False),
        ({"broker_release": "3.10.8"}, {}, False),
        (
            {"broker_release": "4.2", "newer_packages": [{"role": "rabbitmq", "pin": "rabbitmq-server=4.3"}]},
            {},
            True,
        ),
        (
            {"broker_release": "3.10.8"},
            {"stack_rabbitmq_source": "vendor", "stack_rabbitmq_vendor_version": "4.4.1"},
            True,
        ),
        ({}, {"stack_runs_on": "compose"}, True),
        ({"broker_image": "rabbitmq:4.2.9-management"}, {"stack_runs_on": "compose"}, False),
    ],
)
def test_a_broker_permits_what_it_would_deny(host: dict, decided: dict, permits: bool) -> None:
    permitted = planned(host=host, **decided).rabbitmq.deprecated_features
    assert set(permitted) >= set(FEATURES) if permits else permitted == []


def test_an_existing_environment_is_judged_by_its_own_celery() -> None:
    (app,) = planned(stack_queue_type="quorum", stack_app_venv="/srv/venv").apps
    (fault,) = application.judge_celery(
        {"venv": {"packages": {"celery": "5.4.0"}}}, app, Application(), HEALTHY
    )
    assert fault.message.startswith("`/srv/venv` pins celery 5.4.0: ")
