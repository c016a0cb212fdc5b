"""Each finding about a failing service has the facts, and its hint follows from them."""

import subprocess

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks import with_facts
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import Judge
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.known import KNOWN
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import host
from ansible_collections.rabbitry.stack.plugins.module_utils.explanation.report import Facts, no_access
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import failing
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import (
    DockerFacts,
    Question,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.failure import drop_ins
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alerts
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.full_check import findings_beyond_polls
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.message import message

from rabbitry.doctor.quoted_errors import with_known_error
from tests.unit.shared.evidence.quick import BEAT, JUDGE, NOW, WORKER
from tests.unit.shared.evidence.services import evidence, state
from tests.unit.shared.evidence.typed import with_sections
from tests.unit.shared.stack.stack_document import stack

ERROR = "Error: [Errno 111] Connection refused"
EDITED = {
    "owner": "celery_app",
    "kind": "file",
    "name": "/etc/a.env",
    "why": "`/etc/a.env` has been modified",
}
NOEXEC = {"message": "`/opt` has `noexec`", "command": "sudo mount", "remark": "", "path": ""}
DROP_IN = {"message": "`/etc/a.conf` changes it", "command": "sudo mv", "remark": "", "path": ""}


def seen(drift=(), how="crashing", **access):
    facts = {
        "drift": list(drift),
        "additions": [{"message": one["message"]} for one in access.get("drop_ins", ())],
    }
    return evidence(
        {WORKER: state(how)}, logs={WORKER: [ERROR]}, access={WORKER: no_access() | access}, facts=facts
    )


@pytest.mark.parametrize(
    ("drift", "access", "hint"),
    [
        ([], {}, "./inv fix celery/worker_down --host localhost"),
        ([EDITED], {}, "./inv up"),
        ([EDITED | {"kind": "settings"}], {}, "./inv fix celery/worker_down --host localhost"),
        ([EDITED], {"obstacles": [NOEXEC]}, "sudo mount && ./inv up"),
        ([EDITED], {"obstacles": [NOEXEC | {"path": EDITED["name"]}]}, "./inv up"),
        ([], {"drop_ins": [DROP_IN]}, "sudo mv && ./inv up"),
        ([EDITED], {"drop_ins": [DROP_IN]}, "./inv up"),
        ([], {"drop_ins": [DROP_IN | {"command": ""}]}, "./inv fix celery/worker_down --host localhost"),
    ],
)
def test_all_facts_are_shown_once_and_the_hint_follows_from_them(drift, access, hint):
    (finding,) = JUDGE.findings([seen(drift, **access)])
    sentences = [one["why"] for one in drift] + [one["message"] for kind in access.values() for one in kind]
    assert finding.evidence == (ERROR,) and finding.facts[-1] == f"more: ./inv logs {WORKER}"
    assert sorted(line.partition(": ")[2] for line in finding.facts[:-1]) == sorted(sentences)
    assert finding.command.partition("   #")[0] == hint


@pytest.mark.parametrize("problem", KNOWN, ids=lambda problem: problem.slug)
def test_no_known_problem_hides_a_difference(problem):
    checks = {problem.slug: lambda *_: Finding("wrong"), "host/changed_by_hand": host.changed_by_hand}
    found = Judge(stack(), checks, {one.slug: one for one in KNOWN}).findings([seen([EDITED])])
    assert "\n".join(line for one in found for line in (one.wrong, *one.facts)).count(EDITED["why"]) == 1


@pytest.mark.parametrize(
    ("how", "others", "hint"),
    [
        ("crashing", [], "./inv fix permissions"),
        ("stopped", [], "./inv up"),
        ("crashing", [{"owner": "site", "kind": "user", "name": "celery", "why": "gone"}], "./inv up"),
    ],
)
def test_owners_and_modes_are_left_to_their_fix_only_where_that_is_enough(how, others, hint):
    assert JUDGE.findings([seen([EDITED | {"damage": "permissions"}, *others], how)])[0].command == hint


@pytest.mark.parametrize(
    ("owner", "name"),
    [("celery_worker", "/etc/systemd/system/stack-worker-mail.service"), ("celery_app-shop", "/a")],
)
def test_a_file_of_another_service_or_application_is_no_difference_of_this_one(owner, name):
    unit = EDITED | {"owner": owner, "name": name}
    services = {WORKER: state("crashing"), "stack-worker-mail": state()}
    found = JUDGE.findings([evidence(services, facts={"drift": [unit]})])
    assert [(one.slug, one.facts) for one in found] == [
        ("celery/worker_down", ()),
        ("host/changed_by_hand", ()),
    ]


def test_differences_that_the_facts_only_count_keep_their_finding():
    drift = [
        EDITED | {"name": f"/etc/{at}", "why": f"`/etc/{at}` is gone", "damage": "missing"} for at in range(7)
    ]
    text = " ".join(line for one in JUDGE.findings([seen(drift)]) for line in (one.wrong, *one.facts))
    assert all(text.count(one["why"]) == 1 for one in drift)


def test_a_cause_that_only_the_user_can_remove_keeps_its_hint_and_has_the_facts():
    full = with_sections(seen([EDITED]), system={"disks": [{"path": "/var", "free": 0, "total": 2**40}]})
    (finding,) = JUDGE.findings([full])
    assert finding.slug == "host/disk_full" and finding.command != "./inv up"
    assert finding.evidence == (ERROR,) and EDITED["why"] in finding.facts[0]


def test_no_known_error_contradicts_an_obstacle():
    log = {
        WORKER: [
            "consumer: Cannot connect to amqp://guest:**@127.0.0.1:5672//: [Errno 111] Connection refused."
        ]
    }
    access = {WORKER: no_access() | {"obstacles": [NOEXEC]}}
    (finding,) = JUDGE.findings([evidence({WORKER: state("crashing")}, logs=log, access=access)])
    assert with_known_error(finding) == finding


def test_a_service_that_a_user_has_stopped_has_no_error():
    (finding,) = JUDGE.findings([seen(how="stopped", drop_ins=[])])
    assert finding.evidence == finding.facts == ()


def test_an_alert_has_the_same_lines():
    full, alerts = seen([EDITED], obstacles=[NOEXEC]), Alerts()
    (cause,) = findings_beyond_polls(JUDGE, full)
    news = [alerts.update(JUDGE.every(full.quick()), NOW + later, JUDGE) for later in (0, 600)][-1]
    text = message(news, "local", "localhost", {}, {cause.key: cause}).text
    assert cause.facts and all(f"  {line}\n" in text for line in (ERROR, *cause.facts))


def test_nothing_is_tried_for_healthy_services_and_a_container_says_what_was_not():
    services = {WORKER: state("crashing"), BEAT: state()}
    assert failing.collect(Question(stack(), {}, "localhost"), evidence({BEAT: state()})) == {}
    in_docker = Question(stack(), {}, "localhost", docker=DockerFacts())
    (finding,) = JUDGE.findings([evidence(services, access=failing.collect(in_docker, evidence(services)))])
    assert finding.facts == (f"not tried: {failing.IN_CONTAINER}",)


@pytest.mark.parametrize(("drift", "hint"), [([], "./inv restart rabbitmq"), ([EDITED], "./inv up")])
def test_a_restart_is_the_hint_only_where_no_difference_is_shown(drift, hint):
    finding = Finding("a queue is down", command="./inv restart rabbitmq")
    assert with_facts.completed(finding, Facts(host="a", differences=drift)).command == hint


@pytest.mark.parametrize(("log", "is_blamed"), [(["it loads its data"], False), ([ERROR], True)])
def test_a_file_of_others_is_not_blamed_for_a_start_that_is_only_slow(log, is_blamed):
    access = {WORKER: no_access() | {"drop_ins": [DROP_IN]}}
    (finding,) = JUDGE.findings([evidence({WORKER: state("starting")}, logs={WORKER: log}, access=access)])
    assert f"differs: {DROP_IN['message']}" in finding.facts
    assert finding.command.startswith("sudo mv") == is_blamed


def test_a_variable_that_changes_what_all_services_load_is_named(tmp_path):
    settings = tmp_path / "system.conf"
    settings.write_text('#DefaultEnvironment=LD_PRELOAD=/a\nDefaultEnvironment=TZ=UTC "PYTHONHOME=/old"\n')
    ((_, sentence, command),) = drop_ins.inherited(tmp_path)
    assert "`PYTHONHOME`" in sentence
    subprocess.run(["sh", "-c", command.removeprefix("sudo ").partition("&&")[0]], check=True)
    assert [*drop_ins.inherited(tmp_path)] == []
