"""What `inv rebuild` does, refuses and takes up again; Ansible, the hosts and the proof are played."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.servers import rebuild
from rabbitry.commands.servers.rebuild import NOTE, InterruptedRebuild
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.support.repository import load
from tests.unit.shared.evidence.typed import built
from tests.unit.shared.stack.local_environment import environment
from tests.unit.shared.stack.stack_document import document

__all__ = ["environment"]

(NO_EXPORT,) = (
    Fault(task["ansible.builtin.fail"]["msg"], kind=task["vars"]["rabbitry_fault_kind"])
    for play in load("playbooks/steps/export_and_drain.yml")
    for task in play.get("tasks", ())
    if "export_kept" in task.get("when", "")
)


class Site:
    """Plays the playbooks; the one that `breaks` names fails, `rebuild_prepare` leaves an export."""

    def __init__(self, environment: Environment, breaks: str = "", why: str = "2 messages remain") -> None:
        self.environment = environment
        self.breaks = breaks
        self.why = why
        self.ran: list[tuple[str, dict[str, Any]]] = []

    def run(self, playbook: str, environment: Environment, **options: Any) -> playbooks.Run:
        self.ran.append((playbook, options.get("extra") or {}))
        if playbook == "rebuild_prepare" and self.ran[-1][1]["rabbitry_exports"]:
            folder = environment.state / "backup"
            folder.mkdir(exist_ok=True)
            (folder / f"definitions-{len(self.ran)}.json").write_text("{}", encoding="utf-8")
        if playbook == self.breaks:
            is_export = self.why == NO_EXPORT.message
            raise StackError.of([NO_EXPORT if is_export else Fault(self.why, "./inv rebuild --leave")])
        return playbooks.Run((), Path("log"), (Fault("the policy `x` did not come back"),))

    @property
    def playbooks(self) -> list[str]:
        return [name for name, _ in self.ran]


def run(
    monkeypatch: pytest.MonkeyPatch, site: Site, described: dict[str, Any] | None = None, **options: Any
) -> None:
    stack = Stack.from_data(described or document())
    queues = [{"vhost": "app", "name": "math", "ready": 2, "unacknowledged": 1}]
    monkeypatch.setattr(rebuild, "current", lambda environment: stack)
    monkeypatch.setattr(
        rebuild, "host_states", lambda *_: {"localhost": built(Status, {"broker": {"queues": queues}})}
    )
    monkeypatch.setattr(rebuild, "prove", lambda *_: None)
    monkeypatch.setattr(playbooks, "run", site.run)
    rebuild.rebuild(site.environment, **{"yes": True} | options)


def test_it_says_what_it_does_drains_and_builds(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment)
    run(monkeypatch, site, wait=7)
    assert site.playbooks == ["rebuild_prepare", "rebuild"]
    (_, first), (_, second) = site.ran
    assert first["rabbitry_drains"] and first["rabbitry_drain"] == 7 and first["rabbitry_rebuilds"]
    assert first["rabbitry_services"] == {
        "beats": {"localhost": ["stack-beat"]},
        "workers": {"localhost": ["stack-worker-default", "stack-worker-math"]},
    }
    assert second["rabbitry_export"] == str(environment.state / "backup" / "definitions-1.json")
    assert not (environment.state / NOTE).exists()
    shown = capsys.readouterr()
    assert "RabbitMQ of the stack of the environment `local` on localhost" in shown.out
    assert "messages in the queues: 3 (math: 3)" in shown.out and "nothing of it is deleted" in shown.out
    assert "the policy `x` did not come back" in shown.err


@pytest.mark.parametrize("prefix", ["", "/opt/homebrew"])
def test_the_old_data_is_named_where_the_system_keeps_it(monkeypatch, capsys, environment, prefix):
    data = document()
    data["hosts"][0]["logs"] = f"{prefix}/var/log/rabbitry"
    run(monkeypatch, Site(environment), described=data)
    assert f": sudo rm -r {prefix}/var/lib/rabbitmq/mnesia." in capsys.readouterr().out


def test_several_are_built_anew_at_once(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site, data = Site(environment), document()
    run(monkeypatch, site, described={**data, "brokers": data["brokers"] * 3})
    assert site.playbooks == ["rebuild_prepare", "rebuild"]
    assert "all 3 brokers at once: they form a new cluster" in capsys.readouterr().out


def test_containers_are_refused_with_their_way(
    monkeypatch: pytest.MonkeyPatch, environment: Environment
) -> None:
    site = Site(environment)
    with pytest.raises(StackError, match="`rebuild` is for brokers on hosts") as refused:
        run(monkeypatch, site, described={**document(), "runs_on": "compose"})
    assert refused.value.hint.startswith("./inv backup && ./inv destroy && ./inv up --on compose &&")
    assert site.playbooks == []


def test_without_consent_nothing_is_done(monkeypatch: pytest.MonkeyPatch, environment: Environment) -> None:
    monkeypatch.setattr(report, "confirm", lambda question: False)
    site = Site(environment)
    with pytest.raises(StackError, match="nothing was done"):
        run(monkeypatch, site, yes=False)
    assert site.ran == [] and not (environment.state / NOTE).exists()


def test_what_is_in_the_way_lets_everything_run_on(
    monkeypatch: pytest.MonkeyPatch, environment: Environment
) -> None:
    site = Site(environment, "rebuild_prepare")
    with pytest.raises(StackError, match="2 messages remain"):
        run(monkeypatch, site)
    assert site.playbooks == ["rebuild_prepare", "start"]
    assert not (environment.state / NOTE).exists()


def test_messages_are_left_behind_only_when_that_is_asked_for(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment)
    run(monkeypatch, site, leave=True)
    assert not site.ran[0][1]["rabbitry_drains"] and site.ran[0][1]["rabbitry_exports"]
    assert "left behind in the old data" in capsys.readouterr().out


def test_a_broker_that_cannot_export_is_refused_with_the_way_without(
    monkeypatch: pytest.MonkeyPatch, environment: Environment
) -> None:
    with pytest.raises(StackError) as refused:
        run(monkeypatch, Site(environment, "rebuild_prepare", NO_EXPORT.message))
    assert "./inv rebuild --without-export" in refused.value.hint
    site = Site(environment)
    run(monkeypatch, site, without_export=True)
    assert not site.ran[0][1]["rabbitry_exports"] and site.ran[1][1]["rabbitry_export"] == ""


def test_an_earlier_export_can_be_given(
    monkeypatch: pytest.MonkeyPatch, environment: Environment, tmp_path: Path
) -> None:
    path = tmp_path / "earlier.json"
    path.write_text(json.dumps({"vhosts": [], "users": []}), encoding="utf-8")
    site = Site(environment)
    run(monkeypatch, site, definitions=str(path))
    assert not site.ran[0][1]["rabbitry_exports"] and site.ran[1][1]["rabbitry_export"] == str(path)


@pytest.mark.parametrize("content", [None, "no json", "[]", '{"users": []}'])
def test_what_is_no_export_is_refused_before_anything(
    monkeypatch: pytest.MonkeyPatch, environment: Environment, tmp_path: Path, content: str | None
) -> None:
    path = tmp_path / "wrong.json"
    if content is not None:
        path.write_text(content, encoding="utf-8")
    site = Site(environment)
    with pytest.raises(StackError, match=r"wrong\.json"):
        run(monkeypatch, site, definitions=str(path))
    assert site.ran == []


def test_an_interrupted_one_is_taken_up_with_its_name_and_export(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment, "rebuild", "interrupted")
    with pytest.raises(StackError) as broken:
        run(monkeypatch, site)
    assert broken.value.faults[-1].hint == "./inv rebuild"
    begun = InterruptedRebuild.read(environment.state / NOTE)
    assert begun and begun.export.endswith("definitions-1.json")
    # Data may have been moved: what is there now must not start, and the note stays.
    halfway = Site(environment, "rebuild_prepare", "q2 cannot be reached")
    with pytest.raises(StackError, match="q2 cannot be reached"):
        run(monkeypatch, halfway)
    assert halfway.playbooks == ["rebuild_prepare"]
    assert InterruptedRebuild.read(environment.state / NOTE) == begun
    again = Site(environment)
    # The data is aside already: `rebuild_prepare` exports nothing, what the first run has exported counts.
    monkeypatch.setattr(Path, "glob", lambda *_: iter(()))
    run(monkeypatch, again)
    assert again.ran[0][1]["rabbitry_aside"] == begun.stamp
    assert again.ran[1][1]["rabbitry_export"] == begun.export
    assert "takes up the rebuild" in capsys.readouterr().out
