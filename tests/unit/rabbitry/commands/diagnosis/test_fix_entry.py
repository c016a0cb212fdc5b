"""The fix of an entry: only where it is found, after consent, looked at again; and all that is safe."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.diagnosis import doctor, fix
from rabbitry.doctor import collect, entries
from rabbitry.errors import StackError
from rabbitry.events import Play, Result
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.typed import app_evidence

ENVIRONMENT = Environment("local", Path("inventory/local.yml"))
RESTART = "redis-server would restart, because redis.conf has changed"


def entry(slug: str, **more: Any) -> Entry:
    return Entry(
        slug=slug, title=slug, why="because", severity="stops", services=(), platforms=(), symptoms=(), **more
    )


KNOWN = {
    one.slug: one
    for one in (
        entry("redis/save", fix="automatic", smoke=("redis",)),
        entry("redis/asked", fix="asked"),
        entry("redis/hand", command="sudo less /etc/redis/redis.conf"),
        entry("pika/code", fix="asked", check=False),
    )
}


class Site:
    """`found` is what doctor finds; a fix that runs takes its problem away unless it is in `stays`."""

    def __init__(self) -> None:
        self.found: list[Finding] = []
        self.stays: set[str] = set()
        self.did: list[str] = []
        self.whole: set[str] = set()
        self.evidence = []

    def has(self, *slugs: str, host: str = "web1") -> None:
        self.found += [
            Finding(
                f"{slug} is wrong",
                ("line",),
                slug=slug,
                host=host,
                why="why",
                command=f"do {slug}",
                page="page",
            )
            for slug in slugs
        ]

    def run(self, playbook: str, environment: Environment, *, only: str = "", check=False, **more) -> None:
        slug = "/".join(playbook.split("/")[1:3])
        if check:
            more["listen"](Play("Redis", is_dry=True))
            more["listen"](Result("web1", "Run", "changed", 0, "", "", (), (), remarks=[RESTART]))
            return
        self.did.append(f"{slug} on {only}")
        if slug not in self.stays:
            self.found = [one for one in self.found if one.slug != slug or only not in ("", one.host)]

    def smoke(self, environment: Environment, only: Sequence[str]) -> int:
        self.did.append(f"smoke {only[0]}")
        return 0


@pytest.fixture
def site(monkeypatch: pytest.MonkeyPatch) -> Site:
    made = Site()
    for module in (fix, fix):
        monkeypatch.setattr(module, "entries", lambda: KNOWN)
    monkeypatch.setattr(fix, "_plays", lambda one: 2 if one.slug in made.whole else 1)
    monkeypatch.setattr(fix, "explanation", lambda one: f"do what {one.slug} says")
    monkeypatch.setattr(
        collect, "from_hosts", lambda _: SimpleNamespace(stack=None, evidence=made.evidence, others=())
    )
    monkeypatch.setattr(
        doctor,
        "choose",
        lambda slugs: dict.fromkeys(slugs or [one.slug for one in made.found]),
    )
    monkeypatch.setattr(
        doctor,
        "examine",
        lambda seen, chosen, host="": [
            one for one in made.found if (one.blind or one.slug in chosen) and host in ("", one.host)
        ],
    )
    monkeypatch.setattr(playbooks, "run", made.run)
    monkeypatch.setattr(Stack, "load", lambda path: SimpleNamespace(runs_on="hosts", watched=()))
    monkeypatch.setattr(fix, "prove", lambda *_: made.did.append("proof"))
    monkeypatch.setattr("rabbitry.commands.setup.smoke.smoke", made.smoke)
    return made


def test_a_fix_runs_where_it_is_found_and_the_promises_are_tried(
    site: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    site.has("redis/save", host="web1")
    site.has("redis/save", host="web2")
    assert fix.fix(ENVIRONMENT, "redis/save", yes=True) == 0
    assert site.did == ["redis/save on web1", "redis/save on web2", "proof", "smoke redis"]
    said = capsys.readouterr().out
    assert "web1: redis/save is wrong" in said and "do what redis/save says" in said


def test_what_up_does_is_done_for_all_hosts_at_once(site: Site) -> None:
    site.has("redis/asked", host="web1")
    site.has("redis/asked", host="web2")
    site.whole = {"redis/asked"}
    fix.fix(ENVIRONMENT, "redis/asked", yes=True)
    assert site.did == ["redis/asked on ", "proof"]


def test_what_the_fix_does_not_fix_is_left_to_the_reader(site: Site) -> None:
    site.has("redis/asked")
    site.found = [replace(one, by_hand=True) for one in site.found]
    with pytest.raises(StackError, match="redis/asked is wrong") as caught:
        fix.fix(ENVIRONMENT, "redis/asked", yes=True)
    assert (caught.value.hint, site.did) == ("do redis/asked", [])


def test_what_cannot_be_looked_at_is_not_taken_for_well(site: Site) -> None:
    site.found = [Finding("no `app`", slug="doctor/section_missing", host="web1", command="look", blind=True)]
    with pytest.raises(StackError, match="cannot be checked: no `app` on web1"):
        fix.fix(ENVIRONMENT, "redis/save", yes=True)
    assert site.did == []


def test_one_host_is_enough_when_it_is_named(site: Site) -> None:
    site.has("redis/asked", host="web1")
    site.has("redis/asked", host="web2")
    fix.fix(ENVIRONMENT, "redis/asked", host="web2", yes=True)
    assert site.did == ["redis/asked on web2", "proof"]


def test_nothing_is_done_where_nothing_is_found(site: Site, capsys: pytest.CaptureFixture[str]) -> None:
    assert fix.fix(ENVIRONMENT, "redis/save", yes=True) == 0
    assert site.did == []
    assert "nothing to fix" in capsys.readouterr().out


@pytest.mark.parametrize("check", [True, False])
def test_without_consent_it_is_only_shown_with_its_restarts(site: Site, check: bool, monkeypatch, capsys):
    monkeypatch.setattr(report, "confirm", lambda question: False)
    site.has("redis/asked")
    if check:
        assert fix.fix(ENVIRONMENT, "redis/asked", check=True) == 0
    else:
        with pytest.raises(StackError, match="nothing was changed") as error:
            fix.fix(ENVIRONMENT, "redis/asked")
        assert error.value.hint == "./inv fix redis/asked --yes"
    assert site.did == [] and RESTART in capsys.readouterr().err


def test_what_needs_judgement_is_left_to_the_reader(site: Site) -> None:
    site.has("redis/hand")
    with pytest.raises(StackError, match="inv help redis/hand` says how") as error:
        fix.fix(ENVIRONMENT, "redis/hand", yes=True)
    assert error.value.hint == "sudo less /etc/redis/redis.conf"
    assert site.did == []


def test_a_problem_that_stays_is_no_success(site: Site) -> None:
    site.has("redis/asked")
    site.stays = {"redis/asked"}
    with pytest.raises(StackError, match="`redis/asked` is still there on web1"):
        fix.fix(ENVIRONMENT, "redis/asked", yes=True)


def beat_after_crashes(is_running):
    state = {"running": is_running, "state": "running" if is_running else "crashing", "restarts": 4}
    return app_evidence("web1", 1000.0, {"pulse": {"services": {"stack-beat": {**state, "since": 992.0}}}})


@pytest.mark.parametrize("which", [{"name": "redis/save"}, {"all": True}], ids=["one", "all"])
def test_a_service_that_has_just_recovered_gets_the_time_to_show_it(site, monkeypatch, which):
    def wait(seconds):
        site.did.append(f"wait {seconds:g} s")
        site.found, site.evidence = [], []

    monkeypatch.setattr("time.sleep", wait)
    site.has("redis/save")
    site.stays, site.evidence = {"redis/save"}, [beat_after_crashes(is_running=True)]
    assert fix.fix(ENVIRONMENT, yes=True, **which) == 0
    assert site.did == ["redis/save on web1", "wait 20 s", "proof", "smoke redis"]


@pytest.mark.parametrize(("is_running", "waits"), [(True, 1), (False, 0)])
def test_a_service_that_goes_on_crashing_is_no_success(site, monkeypatch, is_running, waits):
    waited = []
    monkeypatch.setattr("time.sleep", waited.append)
    site.has("redis/save")
    site.stays, site.evidence = {"redis/save"}, [beat_after_crashes(is_running)]
    with pytest.raises(StackError, match="is still there"):
        fix.fix(ENVIRONMENT, "redis/save", yes=True)
    assert len(waited) == waits


def test_a_promise_that_is_not_kept_is_no_success(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("rabbitry.commands.setup.smoke.smoke", lambda environment, only: 1)
    site.has("redis/save")
    with pytest.raises(StackError, match="a check still fails after the fix"):
        fix.fix(ENVIRONMENT, "redis/save", yes=True)


def test_all_fixes_what_is_safe_and_lists_the_rest(site: Site, capsys: pytest.CaptureFixture[str]) -> None:
    site.has("redis/save", "redis/asked", "redis/hand")
    assert fix.fix(ENVIRONMENT, all=True, yes=True) == 1
    assert site.did == ["redis/save on web1"]
    said = capsys.readouterr().out
    assert "to fix by hand: redis/asked on web1: redis/asked is wrong\n  hint: do redis/asked" in said
    assert "to fix by hand: redis/hand" in said


def test_all_looks_again_for_what_was_hidden_and_proves_at_the_end(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = site.run

    def reveal(playbook: str, *args: Any, **more: Any) -> None:
        run(playbook, *args, **more)
        if not site.found and len(site.did) == 1:
            site.has("once/lock")

    monkeypatch.setitem(KNOWN, "once/lock", entry("once/lock", fix="automatic"))
    monkeypatch.setattr(playbooks, "run", reveal)
    site.has("redis/save")
    assert fix.fix(ENVIRONMENT, all=True, yes=True) == 0
    assert site.did == ["redis/save on web1", "once/lock on web1", "proof", "smoke redis"]


def test_all_fixes_causes_first(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(KNOWN, "a/waits", entry("a/waits", fix="automatic"))
    monkeypatch.setitem(KNOWN, "z/server", entry("z/server", fix="automatic", explains=("a/waits",)))
    site.has("a/waits", "z/server")
    fix.fix(ENVIRONMENT, all=True, yes=True)
    assert site.did[:2] == ["z/server on web1", "a/waits on web1"]


def test_what_up_fixes_takes_one_run_of_it(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    for slug in ("a/unit", "b/settings"):
        monkeypatch.setitem(KNOWN, slug, entry(slug, fix="automatic", fixed_by="site"))
    site.has("a/unit", "b/settings", "redis/save")
    fix.fix(ENVIRONMENT, all=True, yes=True)
    assert site.did[:2] == ["site on ", "redis/save on web1"]
    assert site.did.count("site on ") == 1


def test_all_gives_up_on_what_comes_back(site: Site) -> None:
    site.has("redis/save")
    site.stays = {"redis/save"}
    assert fix.fix(ENVIRONMENT, all=True, yes=True) == 1
    assert site.did == ["redis/save on web1"]


@pytest.mark.parametrize("check", [True, False])
def test_all_without_consent_changes_nothing(
    site: Site, check: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(report, "confirm", lambda question: False)
    site.has("redis/save", "redis/asked")
    if check:
        assert fix.fix(ENVIRONMENT, all=True, check=True) == 1
    else:
        with pytest.raises(StackError, match="nothing was changed"):
            fix.fix(ENVIRONMENT, all=True)
    assert site.did == []


def test_all_with_nothing_to_fix(site: Site, capsys: pytest.CaptureFixture[str]) -> None:
    assert fix.fix(ENVIRONMENT, all=True, yes=True) == 0
    assert "nothing to fix" in capsys.readouterr().out


def test_a_page_that_cannot_be_read_is_named(tmp_path: Path) -> None:
    page = tmp_path / "troubleshooting/redis/x/README.md"
    page.parent.mkdir(parents=True)
    for matter, said in (
        ("titel: x", "unknown key `titel`"),
        ("- x", "cannot be used"),
        ("", "cannot be used"),
    ):
        page.write_text(f"---\n{matter}\n---\n# x\n")
        with pytest.raises(StackError, match=said):
            entries.load(page)


def test_in_containers_up_fixes(site: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("rabbitry.stack.abilities.runs_on", lambda environment: "compose")
    with pytest.raises(StackError, match="in containers `up` fixes problems"):
        fix.fix(Environment("local", Path("local.yml")), "redis/asked")


def test_all_leaves_what_its_fix_does_not_fix(site: Site) -> None:
    site.has("redis/save")
    site.found = [replace(one, by_hand=True) for one in site.found]
    assert (fix.fix(ENVIRONMENT, all=True, yes=True), site.did) == (1, [])


@pytest.mark.parametrize("is_enough", [True, False])
def test_a_service_is_restarted_only_if_its_declared_files_do_not_end_the_problem(
    site, monkeypatch, is_enough
):
    def run(playbook, *_, **__):
        site.did.append(playbook)
        site.found = [] if is_enough else site.found

    def carry_out(environment, stack, steps, progress):
        site.did += [f"restart {step.service}" for step in steps]
        site.found = []

    monkeypatch.setitem(KNOWN, "beat/hangs", entry("beat/hangs", fix="asked", restarts="stack-beat"))
    monkeypatch.setattr(fix, "_plays", lambda _: 0)
    monkeypatch.setattr(playbooks, "run", run)
    monkeypatch.setattr(fix.service_fix, "carry_out", carry_out)
    drift = [{"owner": "celery_beat", "kind": "file", "name": "/unit", "why": "`/unit` has been modified"}]
    sections = {"pulse": {"services": {"stack-beat": {"running": True}}}, "facts": {"drift": drift}}
    site.evidence = [app_evidence("web1", 1000.0, sections)]
    site.has("beat/hangs")
    fix.fix(ENVIRONMENT, "beat/hangs", yes=True)
    assert site.did == ["site", *([] if is_enough else ["restart stack-beat"]), "proof"]


@pytest.mark.parametrize(
    ("command", "further"), [("./inv fix permissions", ["permissions"]), ("./inv up", [])]
)
def test_a_fix_also_corrects_modes_that_up_does_not_look_at(site, monkeypatch, command, further):
    site.found, ran = [Finding("wrong", slug="redis/asked", host="web1", command=command)], []
    monkeypatch.setattr(playbooks, "run", lambda name, *_, **__: (ran.append(name), site.found.clear()))
    fix.fix_one(ENVIRONMENT, "redis/asked", yes=True)
    assert ran == [KNOWN["redis/asked"].playbook, *further]
