"""A finding is about the user's stack, names its host and has its reason; our own failure is no fault."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import rabbitmq_figures
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import not_reached
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alerts

from rabbitry.commands.diagnosis import doctor, status
from rabbitry.doctor.collect import StackEvidence
from rabbitry.stack.model import Stack
from rabbitry.status import terminal
from tests.unit.shared.evidence import broker_evidence
from tests.unit.shared.evidence.quick import (
    BEAT,
    JUDGE,
    NOW,
    WORKER,
    broker,
    look,
    quick,
    service,
    with_queue,
)
from tests.unit.shared.evidence.services import evidence
from tests.unit.shared.evidence.task_record import entry, work
from tests.unit.shared.evidence.typed import app_evidence, host_evidence, overview_of
from tests.unit.shared.stack.stack_document import document, stack

ERROR = f"{broker_evidence.STAMP} [error] <0.217.0>"
NODE = f"{stack().app.workers[0].name}@web1"
SYSTEMD = (
    "{}.service: Main process exited, code=exited, status=1/FAILURE",
    "{}.service: Failed with result 'exit-code'.",
    "Failed to start {}.service - A service.",
    "{}.service: Consumed 3.117s CPU time.",
)


def cluster():
    """A stack with the brokers localhost, h2 and h3."""
    plan = document()
    (first,) = plan["brokers"]
    for name in ("h2", "h3"):
        ends = {key: {**first[key], "on": name, "host": name} for key in ("amqp", "management")}
        plan["brokers"].append({**first, **ends, "node": f"rabbit@{name}"})
        plan["hosts"].append({**plan["hosts"][0], "name": name})
    return Stack.from_data(plan)


def with_app(drift=(), **facts):
    sections = {"pulse": {"services": {WORKER: service()}}, "facts": {"drift": list(drift)}}
    return JUDGE.findings(
        [app_evidence("localhost", NOW, {**sections, "app": {"hostname": "web1", **facts}})]
    )


@pytest.mark.parametrize(
    "record",
    [work(fault="FieldError: x"), work({}, [replace(entry(), next_run=None, fault="FieldError: x")])],
)
def test_a_schedule_that_rabbitry_cannot_read_is_not_checked_and_no_fault(record, capsys):
    overview = overview_of(stack(), {"localhost": quick(work=record)})
    assert status.faults_of(overview) == [] and overview.document()["healthy"]
    (sentence,) = overview.document()["not_checked"]
    assert sentence.endswith("could not be checked: FieldError: x")
    terminal.show(overview, [], NOW)
    assert capsys.readouterr().out.startswith("local: no findings; not checked: the ")
    findings, alerts = JUDGE.findings([look(work=record).evidence]), Alerts()
    assert [finding.blind for finding in findings] == [True]
    assert not any(alerts.update(findings, NOW + seconds, JUDGE) for seconds in (0, 86400))


@pytest.mark.parametrize("key", ["unread", "fault"])
def test_facts_that_rabbitry_cannot_read_are_not_checked(key):
    (finding,) = with_app(**{key: "KeyError: 'x'"})
    assert finding.blind and finding.evidence == ("KeyError: 'x'",)


def test_remote_control_that_the_application_turns_off_is_no_fault():
    off = {"nodes": {}, "conf": {"worker_enable_remote_control": False}}
    assert with_app(**off) == []
    by_hand = {
        "kind": "file",
        "name": "/opt/rabbitry/lib/stack_settings.json",
        "why": "x",
        "owner": "celery_app",
    }
    assert [finding.slug for finding in with_app([by_hand], **off)] == ["celery/no_answer"]


@pytest.mark.parametrize(("serializer", "count"), [("pickle", 0), ("json", 1)])
def test_pickle_is_no_fault_where_the_application_sends_it(serializer, count):
    assert len(with_app(conf={"accept_content": ["pickle"], "task_serializer": serializer})) == count


@pytest.mark.parametrize(
    ("running", "limit", "count"), [(66, 5, 1), (64, 5, 0), (1100, 600, 0), (1201, 600, 1)]
)
def test_a_task_far_beyond_its_own_limit_is_named(running, limit, count):
    found = with_app(
        overdue=[{"node": NODE, "task": "shop.fetch", "id": "7", "running": running, "limit": limit}]
    )
    assert [(finding.slug, finding.service) for finding in found] == [("celery/task_stuck", WORKER)] * count


@pytest.mark.parametrize(
    ("queue", "alerts", "count"),
    [
        ({"ready": 100_030}, {}, 1),
        ({"ready": 999}, {}, 0),
        ({"ready": 100_030, "consumers": 1}, {}, 0),
        ({"ready": 100_030, "expires": True}, {}, 0),
        ({"ready": 100_030}, {"ignore": ["park*"]}, 0),
    ],
)
def test_a_large_queue_without_a_consumer_is_named_whoever_declared_it(queue, alerts, count):
    evidence = look(answer=with_queue("parked", for_tasks=False, **queue)).evidence
    found = checks()["celery/queue_not_consumed"](Stack.from_data(document() | {"alerts": alerts}), evidence)
    sentence = "the queue `parked` has 100,030 messages and no consumer"
    assert [(finding.wrong, finding.lines) for finding in found] == [(sentence, "")] * count


@pytest.mark.parametrize(
    ("flags", "health"), [({"mem_alarm": True}, []), ({}, [{"node": "rabbit@h2", "resource": "memory"}])]
)
def test_an_alarm_names_its_host_while_the_figures_are_still_below_the_limit(flags, health):
    answer = broker(alarms=("memory",))
    nodes = [answer["nodes"][0], {**answer["nodes"][0], "name": "rabbit@h2", **flags}]
    answer["nodes"] = [rabbitmq_figures.node_figures(node, health) for node in nodes]
    (finding,) = checks()["rabbitmq/resource_alarm"](cluster(), look(answer=answer).evidence)
    assert finding.wrong == "RabbitMQ on h2 has raised its memory alarm and blocks publishers"


def examined(host="", **peers):
    """What `doctor` finds when h3 gives no evidence; `peers` are those that each other host cannot reach."""
    answer = broker()
    answer["nodes"] += [{**answer["nodes"][0], "name": f"rabbit@h{n}", "running": n == 2} for n in (2, 3)]
    evidence = [
        host_evidence(name, NOW, {"servers": quick(answer=answer), "peers": silent})
        for name, silent in peers.items()
    ]
    collected = StackEvidence(cluster(), evidence, [not_reached("h3", "timed out")], {})
    found = doctor.examine(collected, doctor.choose(["host/gone", "rabbitmq/member_missing"]), host)
    return [(finding.slug, finding.host) for finding in found]


def test_doctor_and_the_watcher_agree_about_a_dead_host():
    silent = {"h3": "10.0.0.3: no answer within 2 s"}
    assert examined(localhost=silent, h2=silent) == [("host/gone", "h3")]
    assert examined("h3", localhost=silent, h2=silent) == [("host/gone", "h3")]


def test_a_host_that_somebody_reaches_is_not_gone():
    found = examined(localhost={"h3": "no answer", "h2": "no answer"}, h2={})
    assert found == [("rabbitmq/member_missing", "localhost"), ("doctor/host_unreachable", "h3")]


@pytest.mark.parametrize("name", [WORKER, BEAT, "stack-flower", "redis-server", "rabbitry-epmd"])
def test_a_service_that_does_not_start_is_shown_with_the_line_that_says_why(name):
    reason = "cannot open /srv/x: Operation not permitted"
    log = ["starting", reason, "a", "b", "bye", *(line.format(name) for line in SYSTEMD)]
    sections = {"pulse": {"services": {name: broker_evidence.DOWN}}, "logs": {name: log}}
    (finding,) = JUDGE.findings([host_evidence("localhost", NOW, sections)])
    assert finding.evidence[0] == reason and not any(".service" in line for line in finding.evidence)


@pytest.mark.parametrize(
    ("reason", "slug"),
    [("unknown_wal_file_format", "rabbitmq/data_unreadable"), ("something_new", "rabbitmq/node_down")],
)
def test_rabbitmq_is_shown_with_its_reason_and_not_with_the_empty_error_after_it(reason, slug):
    above = "{shutdown,{failed_to_start_child,ra_log_sup," * 9
    log = (
        f"[notice] <0.45.0> Application rabbit exited with reason: {above}{{bad_return_value,{{{reason}",
        f'{ERROR}   "/var/lib/rabbitmq/mnesia/rabbit@localhost/quorum/rabbit@localhost\\",',
        f"{ERROR}   neighbours:",
        ERROR,
    )
    (finding,) = JUDGE.findings([replace(broker_evidence.fails(*log), app_name="")])
    assert finding.slug == slug and reason in finding.evidence[0]
    assert ("/mnesia/rabbit@localhost/quorum/rabbit@localhost` is damaged" in finding.wrong) is (
        "wal" in reason
    )


def test_an_error_of_rabbitmq_without_a_known_form_is_shown_too():
    seen = broker_evidence.fails(f"{ERROR} the disk is on fire", f"{ERROR} ======", ERROR)
    assert JUDGE.findings([replace(seen, app_name="")])[0].evidence == (f"{ERROR} the disk is on fire",)


@pytest.mark.parametrize(("state", "is_shown"), [("stopped", False), ("failed", True)])
def test_a_service_that_a_user_has_stopped_is_not_shown_with_an_earlier_exception(state, is_shown):
    log = ["Traceback (most recent call last):", '  File "a.py", line 1', "OSError: refused", "Sending task"]
    seen = evidence({BEAT: {"running": False, "state": state}}, logs={BEAT: log})
    assert ("OSError: refused" in JUDGE.findings([seen])[0].evidence) is is_shown


@pytest.mark.parametrize(
    ("scheme", "state", "is_blamed"),
    [("sentinel", "stopped", False), ("sentinel", "running", True), ("redis", "stopped", True)],
)
def test_the_applications_url_is_not_blamed_for_a_stopped_sentinel(scheme, state, is_blamed):
    app = {"backend": f"{scheme}://h1/0", "backend_error": "Error 111 connecting to h1. Connection refused."}
    seen = evidence({"redis-sentinel": {"running": state == "running", "state": state}}, app=app)
    assert bool(checks()["celery/connection_refused"](stack(), seen)) is is_blamed
