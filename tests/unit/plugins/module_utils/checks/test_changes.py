"""A finding shows the changes on a host that concern it, and the others have their own findings."""

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import Judge
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.known import KNOWN
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import host
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.celery_app import wrong_app
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.service import down
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger_entry import (
    Missing,
    WrongPermissions,
    difference,
)

from tests.unit.shared.evidence.services import evidence
from tests.unit.shared.stack.stack_document import stack

CHANGES = [
    ("shell_path", "file", "/etc/profile.d/rabbitry.sh"),
    ("redis", "directory", "/var/lib/redis"),
    ("redis", "tree", "/var/lib/redis"),
    ("redis", "file", "/etc/redis/redis.conf"),
    ("rabbitmq", "tree", "/var/log/rabbitmq"),
    ("flower", "file", "/etc/rabbitry/flowerconfig.py"),
]


@pytest.mark.parametrize(
    ("slug", "cause", "hidden"),
    [
        ("host/command_not_found", Finding("gone"), {"/etc/profile.d/rabbitry.sh"}),
        ("redis/eviction", Finding("evicts"), {"/var/lib/redis", "/etc/redis/redis.conf"}),
        (
            "redis/rdb_permission",
            Finding("`/var/lib/redis` is root's"),
            {"/var/lib/redis", "/etc/redis/redis.conf"},
        ),
        ("rabbitmq/resource_alarm", Finding("alarm"), {"/var/log/rabbitmq"}),
        ("host/unit_chdir", Finding("fails", service="stack-flower"), {"/etc/rabbitry/flowerconfig.py"}),
    ],
)
def test_the_other_changes_are_still_named(slug, cause, hidden):
    drift = [
        {"owner": owner, "kind": kind, "name": path, "why": f"`{path}`"} for owner, kind, path in CHANGES
    ]
    checks = {slug: lambda *_: cause, "host/changed_by_hand": host.changed_by_hand}
    judge = Judge(stack(), checks, {problem.slug: problem for problem in KNOWN})
    found = judge.findings([evidence(facts={"drift": drift})])
    named = [one.wrong.strip("`") for one in found if one.slug != slug]
    assert sorted(named) == sorted({path for _, _, path in CHANGES} - hidden)
    (own,) = (one for one in found if one.slug == slug)
    assert all(path in " ".join((own.wrong, *own.facts)) for path in hidden)


def judged(failing, *changes):
    drift = [difference(*change) for change in changes]
    services = {
        "rabbitmq-server": {"running": not failing, "state": "crashing" if failing else "running", "since": 1}
    }
    checks = {
        f"host/{name}": getattr(host, name) for name in ("changed_by_hand", "files_damaged", "folder_closed")
    }
    checks["rabbitmq/node_down"] = lambda *_: Finding("down", service="rabbitmq-server") if failing else None
    judge = Judge(stack(), checks, {problem.slug: problem for problem in KNOWN})
    return [(one.slug, one.command) for one in judge.findings([evidence(services, facts={"drift": drift})])]


GONE = ("rabbitmq", "package", "rabbitmq-server", Missing("the package `rabbitmq-server` is not installed"))
MODE = (
    "rabbitmq",
    "tree",
    "/usr/lib/erlang",
    WrongPermissions("`/usr/lib/erlang` is root:root 0700, not root:root 0755"),
)
OF_REDIS = ("redis", "file", "/etc/redis/redis.conf", Missing("`/etc/redis/redis.conf` is gone"))
CLOSED = ("", "closed", "/var/my lib", "the folder `/var/my lib` is closed")


def test_damage_is_the_cause_of_its_own_service_s_failure():
    assert judged(True, GONE, MODE) == [("host/files_damaged", "./inv up")]
    assert judged(True, MODE) == [("host/files_damaged", "./inv fix permissions")]
    assert judged(False, MODE) == [("host/changed_by_hand", "./inv fix permissions")]
    assert [slug for slug, _ in judged(True, OF_REDIS)] == ["rabbitmq/node_down", "host/changed_by_hand"]


def test_a_closed_folder_has_the_command_that_opens_it():
    assert judged(True, CLOSED) == [
        ("host/folder_closed", "sudo chmod u+rwx,a+x '/var/my lib'   # on localhost")
    ]


def test_a_finding_that_is_not_shown_hides_no_damaged_path():
    damage = ("celery_app", "directory", "/etc/rabbitry", WrongPermissions("`/etc/rabbitry` has mode `0000`"))
    services = {"stack-worker-default": {"running": False, "state": "crashing", "since": 1}}
    checks = {f"host/{name}": getattr(host, name) for name in ("changed_by_hand", "files_damaged")}
    host_evidence = evidence(services, facts={"drift": [difference(*damage)]})
    judge = Judge(stack(), checks, {problem.slug: problem for problem in KNOWN})
    assert [one.slug for one in judge.findings([host_evidence])] == ["host/files_damaged"]
    checks["rabbitmq/cookie_permissions"] = lambda *_: Finding("the cookie is open")
    assert any(
        "`/etc/rabbitry`" in " ".join((one.wrong, *one.facts)) for one in judge.findings([host_evidence])
    )


def test_owners_are_restored_by_up_while_an_account_is_gone():
    account = ("redis", "user", "redis", "the user `redis` is gone")
    assert {command for _, command in judged(False, MODE, account)} == {"./inv up"}


def test_a_masked_unit_is_unmasked_first():
    services = {"stack-beat": {"running": False, "state": "stopped", "reason": "its unit is masked"}}
    assert down(evidence(services), "stack-beat").command.startswith("sudo systemctl unmask stack-beat && ")
    services = {"redis-server": services["stack-beat"] | {"unit": "valkey.service"}}
    assert " unmask valkey.service && " in down(evidence(services), "redis-server").command


@pytest.mark.parametrize("drift", [[], [difference(*CLOSED)]])
def test_a_closed_folder_explains_why_the_application_cannot_be_asked(drift):
    seen = evidence(
        facts={"drift": drift}, app={"fault": "sh: exec: /opt/venv/bin/python: Permission denied"}
    )
    assert bool(wrong_app(stack(), seen)) != bool(drift)
