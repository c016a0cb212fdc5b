"""Whether the policy that a broker applies to each queue keeps dead letters."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.dead_letter_policies import judge
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.rabbitmq_objects import (
    policy_overridden,
    wrong_bindings,
)

from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.servers.broker_lists import Lists

CAP = {"max-length": 1000}


def faults(lists):
    return judge(lists.stack.app, lists.objects())


@pytest.mark.parametrize("queue_type", ["quorum", "classic"])
@pytest.mark.parametrize(("priority", "wins"), [(0, "may win over"), (7, "wins over")])
def test_the_winning_policy_is_named_and_the_lines_fix_it_with_its_keys_kept(queue_type, priority, wins):
    lists = Lists(["default", "bulk.mails"], queue_type)
    assert faults(lists) == []
    lists.policy("cap", ".*", priority, CAP)
    first, *others = faults(lists)
    assert f"`cap` (priority {priority}) {wins} `tasks-dead-letter`" in first.message
    assert ["read 20 times" in one.message for one in others] == [True] * (queue_type == "quorum")
    entries = yaml.safe_load(first.lines)["stack_policies"]
    assert all(CAP.items() <= one["definition"].items() for one in entries)
    lists.policies += entries
    assert faults(lists) == []


@pytest.mark.parametrize(
    "policy",
    [
        ("low", "^default$", -1, CAP),
        ("other", "^reports", 9, CAP),
        ("exchanges", ".*", 9, CAP, "exchanges"),
        ("classic", ".*", 9, CAP, "classic_queues"),
        ("mirrored", ".*", 9, {"ha-mode": "all", **CAP}),
        ("whole", "^default$", 9, {"dead-letter-exchange": "tasks.dead", **CAP}),
        ("elsewhere", "^default$", 9, {"dead-letter-exchange": "mine"}),
    ],
    ids=lambda policy: policy[0],
)
def test_harmless_policies(policy):
    lists = Lists(["default"])
    lists.bind("mine", "my.dead", "#")
    lists.policy(*policy)
    assert faults(lists) == []


def test_a_missing_policy_of_the_dead_letters_is_named_with_its_own_harm():
    lists = Lists(["default"])
    lists.policies = [one for one in lists.policies if one["name"] != "tasks.dead"]
    (fault,) = faults(lists)
    assert "`delivery-limit` for the queue `tasks.dead`" in fault.message and "20 times" in fault.message


def test_an_exchange_without_a_queue_keeps_nothing():
    lists = Lists(["default"])
    lists.policy("typo", "^default$", 1, {"dead-letter-exchange": "tasks.daed"})
    (fault,) = faults(lists)
    assert "`tasks.daed`, to which no queue is bound" in fault.message


def test_the_broker_decides_which_policy_applies():
    lists = Lists(["default"])
    (queue,) = [one for one in lists.queues if one["name"] == "default"]
    lists.policy("erlang", r"^\p{Ll}+$", 1, CAP)
    lists.policy("passed-over", "^default$", 2, {"unsupported-here": 1})
    queue["policy"] = "erlang"
    assert [one.message.split("`")[1] for one in faults(lists)] == ["erlang"]
    queue["policy"] = "tasks-dead-letter"
    assert faults(lists) == []


def test_a_missing_policy_is_a_fault_unless_the_queue_has_its_own_exchange():
    lists = Lists(["default"], "classic")
    lists.policies.clear()
    (fault,) = faults(lists)
    assert (
        fault.message.startswith("no policy keeps dead letters for the queue `default`") and not fault.lines
    )
    lists.queues[-1]["arguments"]["x-dead-letter-exchange"] = "mine"
    assert faults(lists) == []


def test_doctor_judges_the_same_lists():
    lists = Lists(["default", "math"])

    def troubles():
        evidence = host_evidence(
            "web1", 0, {"rabbitmq": {"objects": {lists.stack.app.name: lists.answers()}}}
        )
        return [check(lists.stack, evidence) for check in (policy_overridden, wrong_bindings)]

    assert troubles() == [None, None]
    lists.policy("cap", ".*", 1, CAP)
    lists.bind("tasks", "default", "#")
    policy, binding = troubles()
    assert "`cap`" in policy.wrong and policy.lines.startswith("stack_policies:")
    assert "run twice" in binding.wrong and binding.command.startswith("curl")
