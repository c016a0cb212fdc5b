"""What `inv deploy` and `inv rollback` do by what the hosts tell; Ansible and the proof are played."""

from __future__ import annotations

import json
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept

from rabbitry.ansible import playbooks
from rabbitry.cli.command import warnings_before_failure
from rabbitry.commands.daily import deploy, rollback
from rabbitry.errors import Fault, StackError
from rabbitry.events import Result
from rabbitry.hosts.releases import ReleaseHistory, targets
from rabbitry.stack.environment import Environment
from tests.unit.shared.releases.deploy_site import NEW, OLD, Site, site, told, use
from tests.unit.shared.stack.local_environment import environment
from tests.unit.shared.stack.stack_document import document

__all__ = ["environment", "site"]


MINE = {"rabbitry_app": "app", "rabbitry_run": "run-1"}


def failure(environment: Environment, verb: Any = deploy.deploy, *words: str, **options: Any) -> StackError:
    with pytest.raises(StackError) as caught:
        verb(environment, *words, **options)
    return caught.value


def refused(environment: Environment, verb: Any, *words: str, **options: Any) -> tuple[Fault, ...]:
    return failure(environment, verb, *words, **options).faults


def test_a_deployment_tells_what_was_and_is_in_use(
    environment: Environment, site: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    deploy.deploy(environment)
    assert site.ran == [("deploy", MINE)]
    out, err = capsys.readouterr()
    assert "web2  aaaaaaaa  bbbbbbbb" in out and out.endswith("\nrelease bbbbbbbb runs on web1, web2\n")
    assert "note: undid changes made by hand" in err and "stays at release" not in err


@pytest.mark.parametrize("before", [OLD, None])
def test_a_rollback_is_offered_only_if_there_is_an_earlier_release(
    environment, site, monkeypatch, capsys, before
):
    site.told = dict.fromkeys(site.told, told(use(NEW), before=before))
    monkeypatch.setattr(playbooks, "run", lambda name, *_, **__: playbooks.Run((), Path(), (), {}))
    deploy.deploy(environment)
    assert ("./inv rollback" in capsys.readouterr().out) == bool(before)


def test_another_application_is_named(environment: Environment, site: Site) -> None:
    for verb in (deploy.deploy, rollback.rollback):
        assert (
            refused(environment, verb, "shop")[0].message
            == "the stack has no application `shop`; known: `app`"
        )
    assert site.ran == []


def test_what_works_on_one_host_goes_back_when_it_does_not_on_another(
    environment: Environment, site: Site
) -> None:
    site.breaks = "web2"
    error, lines = failure(environment), ("  last line", "", "release bbbbbbbb was rolled back")
    assert error.faults == (Fault("release does not work", "journalctl", lines),)
    assert error.ending == ["release aaaaaaaa runs on web1, web2"]
    assert site.ran[1] == ("rollback", {**MINE, "rabbitry_pairs": {"web1": OLD}})
    assert (site.release("web1"), site.release("web2")) == ("a", "a")


def test_what_never_was_in_use_is_not_taken_back(environment: Environment, site: Site) -> None:
    site.breaks = "web1"
    error = failure(environment)
    assert error.faults == (Fault("release does not work", "journalctl", ("last line",)),)
    assert error.ending == ["release aaaaaaaa runs on web1, web2"]
    assert [playbook for playbook, _ in site.ran] == ["deploy"]


def test_an_earlier_deployment_is_not_taken_back_for_a_later_one(
    environment: Environment, site: Site
) -> None:
    site.told["web1"] = told(use(OLD, "up"), use(NEW, run="run-0"), before=OLD)
    site.breaks = "web1"
    runs = failure(environment).ending
    assert runs == ["release bbbbbbbb runs on web1", "release aaaaaaaa runs on web2"] and len(site.ran) == 1


def test_a_release_without_proof_goes_back_everywhere(environment: Environment, site: Site) -> None:
    site.unproven = True
    error = failure(environment)
    assert error.message == "no answer" and error.ending == ["release aaaaaaaa runs on web1, web2"]
    assert site.ran[1][1]["rabbitry_pairs"] == {"web1": OLD, "web2": OLD}


def test_a_proof_behind_many_messages_is_no_fault(environment: Environment, site: Site) -> None:
    site.unproven, site.ready = True, {"math": 5000, "not ours": 7, "default": 0}
    deploy.deploy(environment)
    assert site.release("web1") == "b"


def test_a_roll_back_leads_every_host_to_its_own_past(environment: Environment, site: Site) -> None:
    site.told["web1"] = told(use(OLD), use(NEW), before=OLD)
    other = {"release": "c" * 16, "venv": "e" * 16}
    site.told["web2"] = told(use(other), use(NEW), before=other)
    rollback.rollback(environment)
    assert site.ran == [("rollback", {**MINE, "rabbitry_pairs": {"web1": OLD, "web2": other}})]


def test_a_host_that_cannot_go_back_keeps_all_from_it(environment: Environment, site: Site) -> None:
    site.told["web1"] = told(use(OLD), use(NEW), before=OLD)
    site.told["web2"] = told(use(NEW))
    (fault,) = refused(environment, rollback.rollback)
    assert fault == Fault("host web2 has no earlier release", "./inv rollback --list")
    assert len(refused(environment, rollback.rollback, to="0")) == 2
    assert site.ran == []


def test_a_named_release_must_be_kept(
    environment: Environment, site: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    gone = {"release": "d" * 16, "venv": "e" * 16}
    for name in site.told:
        site.told[name] = told(use(gone, kept=False), use(OLD), use(NEW), before=OLD)
    assert refused(environment, rollback.rollback, to="dd")[0].message == "host web1 has no release `dd`"
    rollback.rollback(environment, to="aaa")
    assert site.release("web1") == "a"
    capsys.readouterr()
    rollback.rollback(environment, to="aaa")
    assert capsys.readouterr().out == "every host already runs release aaa\n"


def test_the_list_shows_the_newest_first_and_what_became_of_each(
    environment: Environment, site: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    uses = [use(OLD, "up", kept=False), use(NEW), use({**OLD, "release": "c" * 16}, failed="it is ill")]
    site.told = {"web1": told(*uses)}
    for verb in (deploy.deploy, rollback.rollback):
        verb(environment, list=True)
        lines = capsys.readouterr().out.splitlines()
        assert [line[:18].split() for line in lines[1:]] == [
            ["web1", "cccccccc"],
            ["*", "web1", "bbbbbbbb"],
            ["web1", "aaaaaaaa"],
        ]
        assert lines[1].endswith("rolled back: it is ill") and lines[3].endswith("no longer on the host")
        verb(environment, list=True, as_json=True)
        listed = json.loads(capsys.readouterr().out)["uses"]
        found = [(one["release"][0], one["current"]) for one in listed]
        assert found == [("c", False), ("b", True), ("a", False)]
    assert site.ran == []


def test_a_host_with_nothing_in_use_has_no_current_release() -> None:
    assert ReleaseHistory.read(told(use(NEW, failed="no"))).current is None
    assert targets({"web1": ReleaseHistory.read(told(use(NEW), before=None))}, "b")[0] == {}


@pytest.mark.parametrize("verb", [deploy.deploy, rollback.rollback])
def test_a_stack_in_containers_has_no_releases(environment: Environment, site: Site, verb: Any) -> None:
    environment.stack.write_text(json.dumps({**document(), "runs_on": "compose"}), encoding="utf-8")
    (fault,) = refused(environment, verb)
    assert "runs in containers, which have no releases" in fault.message and "./inv up" in fault.hint
    assert site.ran == []


@pytest.mark.parametrize(("has_long_tasks", "release"), [(False, "a"), (True, "b")])
def test_an_interrupted_deployment_is_taken_back_unless_that_waits_for_long_tasks(
    environment: Environment, site: Site, monkeypatch: pytest.MonkeyPatch, has_long_tasks: bool, release: str
) -> None:
    def interrupted(playbook: str, *words: Any, **options: Any) -> None:
        site.run(playbook, *words, **options)
        if playbook == "deploy":
            raise StackError("interrupted", exit_code=playbooks.INTERRUPTED)

    monkeypatch.setattr(playbooks, "run", interrupted)
    monkeypatch.setattr(deploy.releases, "has_temporary_worker", lambda *_: has_long_tasks)
    assert (deploy.UNFINISHED in refused(environment, deploy.deploy)) == has_long_tasks
    assert site.release("web1") == release


def test_a_killed_task_is_named_with_its_own_exit_code_and_the_release_stays(
    environment: Environment, site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    killed = Fault("was killed with the task `shop.export`")

    def killing(*words: Any, **options: Any) -> playbooks.Run:
        options["listen"](Result("web1", "Workers", "changed", 1.0, "", "", (), (killed,)))
        return site.run(*words, **options)

    monkeypatch.setattr(playbooks, "run", killing)
    with pytest.raises(StackError) as caught:
        deploy.deploy(environment)
    assert (caught.value.faults, caught.value.exit_code, site.release("web1")) == ((killed,), 3, "b")


@pytest.mark.parametrize("status", ["changed", "failed"])
def test_a_rollback_prints_the_warnings_of_its_hosts(environment, site, monkeypatch, capsys, status):
    def warning(*words, **options):
        options["listen"](
            Result("web1", "Workers", status, 1.0, "", "", (), (), (Fault("undid a.py", "ls"),))
        )
        if status == "failed":
            raise StackError("no worker starts")
        return site.run(*words, **options)

    deploy.deploy(environment)
    monkeypatch.setattr(playbooks, "run", warning)
    with (
        pytest.raises(StackError, match="no worker") if status == "failed" else nullcontext(),
        warnings_before_failure(),
    ):
        rollback.rollback(environment)
    assert capsys.readouterr().err.count("warning: undid a.py") == 1


def runs(ended=0, failed=0, running=0, overdue=0, change=0, required=()):
    return {
        "ended": ended,
        "failed": failed,
        "running": running,
        "overdue": overdue,
        "is_excused": False,
        "change": change,
        "required": required,
    }


def test_what_was_judged_and_what_was_not_seen_is_printed(environment, site, capsys):
    site.judged = {host: {"shop.work": runs(20, 1, 2), "shop.rare": runs()} for host in site.told}
    deploy.deploy(environment)
    out = capsys.readouterr().out
    assert ["shop.work", "40", "2", "4"] in map(str.split, out.splitlines())
    assert "not judged, because they did not run: `shop.rare`" in out


def test_changed_tasks_come_first_among_the_unseen_with_a_call(environment, site, capsys):
    changed = {"shop.y": runs(change=1), "shop.z": runs(change=2, required=["order"])}
    site.judged = {"web1": {f"shop.a{number}": runs() for number in range(30)} | changed}
    deploy.deploy(environment)
    out = capsys.readouterr().out
    assert "did not run: `shop.z` (changed), `shop.y` (changed), `shop.a0` and 29 more" in out
    assert "./inv call shop.z order=ORDER\n" in out


def test_a_queue_behind_overdue_tasks_does_not_excuse_the_test_task(environment, site):
    site.unproven, site.ready = True, {"math": 400}
    site.judged = {"web1": {"shop.work": runs(running=1, overdue=1)}}
    assert "`shop.work` is still running long after" in "".join(refused(environment, deploy.deploy)[0].log)
    assert site.release("web1") == "a"


@pytest.mark.parametrize("breaks", ["", "web2"])
def test_kept_messages_stay_and_after_a_rollback_the_last_hint_sends_those_of_its_release(
    environment, site, breaks
):
    earlier = kept.Kept("shop.work", "KeyError", "1", "2", "aaaaaaaa-eeeeeeee")
    site.failing, site.breaks = (
        [earlier, kept.Kept("shop.work", "KeyError", "2", "2", "bbbbbbbb-eeeeeeee")],
        breaks,
    )
    site.commands = {NEW["release"]: ["python manage.py migrate"], OLD["release"]: ["other"]}
    if breaks:
        (fault,) = refused(environment, deploy.deploy)
        *_, commands, last = fault.log
        assert commands.endswith("bbbbbbbb have already run, and are not undone: `python manage.py migrate`")
        assert last.endswith("1 run had an error; its task is saved") and fault.hint.startswith(
            "./inv tasks --failed bbbbbbbb-eeeeeeee --again "
        )
    else:
        deploy.deploy(environment)
    assert kept.list_messages(site.redis) == site.failing


@pytest.mark.parametrize(
    ("version", "has_quorum", "is_refused"),
    [
        ("5.4.0", True, True),
        ("5.2.7", True, True),
        ("5.4.0", False, False),
        ("5.5.0", True, False),
        ("", True, False),
    ],
)
def test_no_host_goes_back_to_a_celery_that_cannot_consume_the_queues(
    environment, site, version, has_quorum, is_refused
):
    site.told = {name: told(use(OLD), use(NEW), before=OLD) for name in site.told}
    site.reports, site.celery = (
        {"web1": {"queues": {}}},
        {"web2": {"version": version, "has_quorum": has_quorum}},
    )
    refusal = pytest.raises(StackError, match=f"release aaaaaaaa on web2 has Celery {version}, which cannot")
    with refusal if is_refused else nullcontext():
        rollback.rollback(environment)
    assert bool(site.ran) is not is_refused


def test_a_rollback_fits_the_stack_first_and_names_the_commands_that_stay(environment, site, capsys):
    site.told = {name: told(use(OLD), use(NEW), before=OLD) for name in site.told}
    site.reports, site.commands = {"web1": {"queues": {}}}, {NEW["release"]: ["migrate"]}
    rollback.rollback(environment)
    assert [playbook for playbook, _ in site.ran] == ["playbooks/steps/fit_to_earlier", "rollback"]
    assert "are not undone: `migrate`" in capsys.readouterr().err


@pytest.mark.parametrize("verb", [deploy.deploy, rollback.rollback])
def test_a_host_that_dies_is_one_error_and_the_others_go_back(environment, site, verb):
    site.told, site.dies = {name: told(use(OLD), use(NEW), before=OLD) for name in site.told}, "web2"
    error = failure(environment, verb)
    assert error.message.startswith("host web2 cannot") and not error.more
    assert error.ending == ["release aaaaaaaa runs on web1"]


def test_a_slower_task_is_one_warning_for_all_hosts(environment, site, capsys):
    site.notes = [Fault(f"`{task}` is slower by {n} s", subject=task) for task in "ab" for n in range(30)]
    deploy.deploy(environment)
    assert capsys.readouterr().err.count("is slower") == 2


@pytest.mark.parametrize(
    ("has_terminal", "agrees", "runs"), [(False, True, 1), (True, False, 1), (True, True, 2)]
)
def test_an_older_commit_is_deployed_only_after_a_yes(
    environment: Environment, site: Site, monkeypatch: pytest.MonkeyPatch, has_terminal, agrees, runs
) -> None:
    extras = []

    def run(playbook: str, environment: Environment, **options: Any) -> playbooks.Run:
        extras.append(options["extra"])
        if "rabbitry_any_commit" not in options["extra"]:
            raise StackError.of(
                [Fault("a newer release runs", "./inv deploy --any-commit", kind="other_commit")]
            )
        return site.run(playbook, environment, **options)

    monkeypatch.setattr(playbooks, "run", run)
    monkeypatch.setattr(deploy.report, "can_confirm", lambda: has_terminal)
    monkeypatch.setattr(deploy.report, "confirm", lambda _: agrees)
    with pytest.raises(StackError) if runs == 1 else nullcontext():
        deploy.deploy(environment)
    assert len(extras) == runs and site.release("web1") == "ab"[runs - 1]
