"""The doctor: findings of evidence, causes before followers, what cannot be looked at, the exit code."""

from __future__ import annotations

import json
import re
import stat
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks import judge
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import catalog, redis_replication
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.rabbitmq import Login
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.redis import Lock

from rabbitry import report
from rabbitry.commands.diagnosis import doctor
from rabbitry.doctor import collect
from rabbitry.doctor.collect import StackEvidence
from rabbitry.doctor.entries import entries
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.stack_document import application, document

STACK = Stack.from_data(document())
ENVIRONMENT = Environment("local", Path("inventory/local.yml"))


def entry(slug: str, **more: Any) -> Entry:
    values: dict[str, Any] = {"title": slug, "why": f"why {slug}", "severity": "stops", "services": ()}
    return Entry(slug=slug, platforms=(), symptoms=(), **{**values, **more})


def evidence(**sections: Any) -> Evidence:
    return host_evidence("localhost", 0.0, sections)


def seen(*hosts: Evidence, unreachable: tuple[Fault, ...] = ()) -> StackEvidence:
    documents = [
        {
            "schema": 2,
            "host": one.host,
            "time": one.time,
            "sections": {"servers": {}, "logs": one.logs},
            "faults": one.faults,
        }
        for one in hosts
    ]
    whole = {"schema": 2, "stack": document(), "evidence": documents}
    return StackEvidence(STACK, hosts, unreachable, whole)


def says(wrong: str) -> Any:
    return lambda stack, found: Finding(wrong, ("a line",))


KNOWN = {
    "a/cause": entry("a/cause", explains=("a/follows",), severity="harms", fix="asked"),
    "a/follows": entry("a/follows", explains=("a/later",)),
    "a/later": entry("a/later"),
    "b/other": entry("b/other", command="sudo true"),
}


def slugs(*names: str) -> list[str]:
    checks = {name: says(f"wrong {name}") for name in names}
    return [one.slug for one in judge.Judge(STACK, checks, KNOWN).findings([evidence()])]


def test_what_follows_from_a_finding_is_not_told_beside_it() -> None:
    assert slugs("a/follows", "a/cause", "b/other", "a/later") == ["b/other", "a/cause"]
    assert slugs("a/follows") == ["a/follows"]


REACHING = {
    "host/cause": entry("host/cause", explains=("rabbitmq/down", "flower/down")),
    "rabbitmq/down": entry("rabbitmq/down"),
    "flower/down": entry("flower/down"),
}


@pytest.mark.parametrize(
    ("service", "told"),
    [
        ("stack-flower", {"host/cause", "rabbitmq/down"}),
        ("stack-worker-default", {"host/cause", "rabbitmq/down"}),
        ("rabbitmq-server", {"host/cause"}),
        ("", {"host/cause"}),
    ],
)
def test_a_dashboard_is_no_cause_of_a_broker_s_problem(service: str, told: set[str]) -> None:
    cause = lambda stack, found: Finding("x", service=service)  # noqa: E731
    checks = {"host/cause": cause, "rabbitmq/down": says("x"), "flower/down": says("x")}
    assert {one.slug for one in judge.Judge(STACK, checks, REACHING).findings([evidence()])} == told


@pytest.mark.parametrize(("cause", "hidden"), [("localhost", True), ("work9", False)])
def test_another_host_suffers_from_that_of_a_server_only(cause: str, hidden: bool) -> None:
    """The stack's servers are on localhost."""

    def on(host: str) -> Any:
        return lambda stack, found: Finding("x") if found.host == host else None

    other = "work9" if cause == "localhost" else "localhost"
    checks = {"host/cause": on(cause), "flower/down": on(other)}
    hosts = [host_evidence("localhost", 0.0, {}), host_evidence("work9", 0.0, {})]
    found = {one.slug for one in judge.Judge(STACK, checks, REACHING).findings(hosts)}
    assert found == ({"host/cause"} if hidden else {"host/cause", "flower/down"})


def test_what_somebody_did_himself_is_told_beside_any_cause() -> None:
    checks = {"a/cause": says("x"), "a/follows": lambda stack, found: Finding("it was stopped", own=True)}
    assert {one.slug for one in judge.Judge(STACK, checks, KNOWN).findings([evidence()])} == {
        "a/cause",
        "a/follows",
    }


def test_a_finding_carries_what_a_reader_needs() -> None:
    found = judge.Judge(STACK, {"a/cause": says("x is 3")}, KNOWN).findings([evidence()])
    assert found[0].command == "./inv fix a/cause --host localhost"
    assert (found[0].wrong, found[0].evidence, found[0].why) == ("x is 3", ("a line",), "why a/cause")
    assert found[0].page == "troubleshooting/a/cause/README.md"
    by_hand = judge.Judge(STACK, {"b/other": says("x")}, KNOWN).findings([evidence()])
    assert by_hand[0].command == "sudo true"


def test_lines_for_the_inventory_come_before_the_fix() -> None:
    checks = {"a/cause": lambda stack, found: Finding("x", lines="a: 1")}
    found = judge.Judge(STACK, checks, KNOWN).findings([evidence()])
    assert found[0].command == "write this into your group_vars and run `./inv up`\na: 1"
    assert found[0].by_hand


def test_a_check_that_crashes_is_a_finding_and_the_others_go_on() -> None:
    def broken(stack: Stack, found: Evidence) -> Finding | None:
        raise KeyError("listeners")

    found = judge.Judge(STACK, {"a/cause": broken, "b/other": says("x")}, KNOWN).findings([evidence()])
    assert [one.slug for one in found] == ["b/other", judge.CRASHED]
    assert found[1].blind and "a/cause" in found[1].wrong and "listeners" in found[1].evidence[0]


def test_a_section_that_is_missing_is_a_finding() -> None:
    part = host_evidence("localhost", 0.0, {}, {"redis": "took longer than 8 s"})
    (found,) = judge.Judge(STACK, {}, KNOWN).findings([part])
    assert found.blind and "`redis`" in found.wrong and found.evidence == ("took longer than 8 s",)


def test_a_host_that_gives_no_evidence_is_a_finding() -> None:
    fault = Fault("host localhost cannot be reached by ssh", "ssh localhost", host="localhost")
    (found,) = doctor.examine(seen(unreachable=(fault,)), {})
    assert (found.slug, found.wrong, found.command) == (judge.UNREACHABLE, fault.message, fault.hint)
    assert found.blind


@pytest.mark.parametrize(
    ("checks", "code"), [({}, 0), ({"b/other": says("x")}, 1)], ids=["nothing", "a fault"]
)
def test_the_exit_code_is_the_verdict(
    checks: Any,
    code: int,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    collect.write(seen(evidence()), tmp_path / "e.json")
    monkeypatch.setattr(doctor, "checks", lambda: checks)
    monkeypatch.setattr(catalog, "KNOWN", KNOWN.values())
    assert doctor.doctor(ENVIRONMENT, from_=str(tmp_path / "e.json")) == code
    said = capsys.readouterr().out
    assert said.startswith("no problem found: 0 checks" if not checks else "x b/other   localhost")
    assert doctor.doctor(ENVIRONMENT, from_=str(tmp_path / "e.json"), as_json=True) == code
    assert len(json.loads(capsys.readouterr().out)["findings"]) == code


def test_what_could_not_be_looked_at_alone_is_2(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(doctor, "checks", dict)
    collect.write(seen(host_evidence("localhost", 0.0, {}, {"app": "broken"})), tmp_path / "e.json")
    assert doctor.doctor(ENVIRONMENT, from_=str(tmp_path / "e.json")) == 2
    with pytest.raises(StackError) as error:
        doctor.doctor(ENVIRONMENT, from_=str(tmp_path / "none.json"))
    assert error.value.exit_code == 2


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"schema": 7}', '{"schema": 2, "stack": {}}'])
def test_a_file_that_is_no_evidence_is_refused(tmp_path: Path, text: str) -> None:
    (tmp_path / "e.json").write_text(text)
    with pytest.raises(StackError, match="is not a usable file from `doctor --save`"):
        collect.read(tmp_path / "e.json")


def test_each_application_is_looked_at_and_what_all_share_is_told_once() -> None:
    both = Stack.from_data({**document(), "apps": [application("shop"), application("blog", db=1)]})
    locks = [Lock("x", 1, left=9, idle=9), Lock("y", 7, left=9, idle=9)]
    asked = evidence(
        app={"shop": {"main": "s"}, "blog": {"main": "b"}},
        rabbitmq={"login": {"shop": Login("shop", "shop"), "blog": Login("blog", "blog", 403)}},
        system={"flower": {"shop": 401, "blog": 200}},
        redis={"locks": locks},
    )

    def own(stack: Stack, found: Evidence) -> Finding:
        facts = [found.app.main, found.login.code]
        facts += [found.flower_page, len(found.locks)]
        return Finding(f"{stack.app.name} {facts}")

    found = judge.Judge(both, {"a/cause": own, "b/other": says("one clock")}, KNOWN).findings([asked])
    assert [one.wrong for one in found if one.slug == "a/cause"] == [
        "shop ['s', 0, 401, 0]",
        "blog ['b', 403, 200, 1]",
    ]
    assert [one.wrong for one in found if one.slug == "b/other"] == ["one clock"]


def test_saved_evidence_is_its_owners_and_reads_back(tmp_path: Path) -> None:
    path = tmp_path / "e.json"
    collect.write(seen(evidence(logs={"stack-beat": ["started"]})), path)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert collect.read(path).evidence[0].log("stack-beat") == ("started",)


def test_unknown_checks_and_hosts_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(doctor, "checks", lambda: {"redis/misconf": says("x"), "redis/auth": says("y")})
    with pytest.raises(StackError, match="no check `reddis`") as caught:
        doctor.choose(["reddis"])
    assert caught.value.hint == "./inv doctor redis"
    assert list(doctor.choose(["redis/auth"])) == ["redis/auth"]
    assert list(doctor.choose(["redis"])) == ["redis/misconf", "redis/auth"]
    with pytest.raises(StackError, match="no host `web9`"):
        doctor.examine(seen(evidence()), {}, "web9")


def test_a_check_has_the_name_of_its_slug() -> None:
    assert checks()["redis/masters"] is redis_replication.masters
    # Neither has what every check gets, or returns what every check does.
    assert not {"redis/start_error", "celery/workers", "service/down"} & set(checks())


def test_evidence_reads_like_a_host() -> None:
    found = evidence(
        pulse={"services": {"redis-server": {"running": False}, "stack-beat": {"running": True}}},
        logs={"redis-server": ["one", "bad: two", "bad: three", "four"]},
        facts={"drift": [{"kind": "tree", "name": "/var/lib/redis/x", "why": "is root's"}]},
        redis={"fault": "no answer", "code": ""},
    )
    assert found.fails("redis-server") and found.runs("stack-beat") and not found.fails("nginx")
    assert found.last_line("redis-server", r"bad: \w+") == "bad: three"
    assert found.drift("/redis/", "tree") == found.drift() == ("is root's",)
    assert found.drift("/redis/", "file") == ()
    assert (found.redis_details.info, found.redis.fault, found.app.fault) == ({}, "no answer", "")


def test_no_fix_that_doctor_prints_means_another_environment(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Environment("prod", tmp_path / "inventory/prod.yml", tmp_path).select()
    by_hand = [entry for entry in entries().values() if entry.fix == "by hand" and "./inv " in entry.command]
    report.document(findings=[{"command": entry.remedy()} for entry in by_hand])
    for entry in by_hand:
        report.line(entry.remedy())
    commands = re.findall(r"\./inv ([a-z-]+)( --env prod)?", capsys.readouterr().out)
    assert len(by_hand) > 20 and {verb for verb, option in commands if not option} <= {"explain", "new"}
