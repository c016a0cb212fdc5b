"""What `inv topology` shows and does by what the broker's comparison says; Ansible is played."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.topology import topology_applies

from rabbitry.ansible.playbooks import Run
from rabbitry.commands.servers import topology
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.local_environment import environment
from tests.unit.shared.stack.stack_document import document

__all__ = ["environment"]

ADD = {
    "action": "add",
    "what": "queue `q` on vhost `app`",
    "before": None,
    "after": {"durable": True, "arguments": {}},
}
CHANGE = {"action": "change", "what": "user `shop`", "before": {"tags": ["a"]}, "after": {"tags": []}}
REFUSE = {"action": "refuse", "what": "queue `x` on vhost `app`", "before": {}, "after": {}}
REFUSE |= {
    "message": "queue `x` on vhost `app` exists with `durable` `False`",
    "hint": "rabbitmqctl delete_queue x",
}
LEAVE = {"action": "leave", "what": "user `eve`", "before": None, "after": None}
PASSWORD = {"action": "change", "before": {"password": "another"}, "after": {"password": "as declared"}}


class Site:
    """Plays the playbooks: each answers with the given comparison, every one is written down."""

    def __init__(self, environment: Environment, *entries: dict[str, Any], answers: bool = True) -> None:
        self.environment = environment
        self.ran: list[str] = []
        self.effects: list[Fault] = []
        plain = [{"message": "", "hint": "", **one} for one in entries]
        self.answer = {"answers": answers, "plan": plain, "recorded": True, "undeclared": []}

    def run(self, playbook: str, environment: Environment, extra: dict[str, Any], **_: Any) -> Run:
        self.ran.append(playbook)
        if playbook == "topology" and topology_applies([self.answer], extra["rabbitry_in_use"]):
            self.ran.append("applied")
        return Run((), Path("log"), answers={"web1": self.answer})


def run(monkeypatch: pytest.MonkeyPatch, site: Site, **options: bool) -> int:
    monkeypatch.setattr("rabbitry.ansible.playbooks.run", site.run)
    monkeypatch.setattr(topology, "_effects", lambda _: site.effects)
    return topology.topology(site.environment, **options)


def test_only_what_differs_is_done_and_shown(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment, ADD, CHANGE, LEAVE)
    assert run(monkeypatch, site) == 0
    assert site.ran == ["topology", "applied"]
    assert capsys.readouterr().out.splitlines() == [
        "web1: 1 to add, 1 to change, 1 undeclared and left alone",
        "  + queue `q` on vhost `app`: durable true",
        '  ~ user `shop`: tags ["a"] -> []',
        "  ? user `eve`",
    ]


def test_ansible_is_left_out_when_nothing_has_changed(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site, asked = Site(environment, ADD), []
    monkeypatch.setattr(topology.unchanged, "is_unchanged", lambda *given: asked.append(given[2]) or True)
    assert run(monkeypatch, site) == 0
    assert (site.ran, asked) == ([], [topology.unchanged.BROKER])
    host = document()["hosts"][0]["name"]
    assert capsys.readouterr().out == f"{host}: the broker holds what is declared\n"


def test_a_plan_and_a_broker_that_has_everything_change_nothing(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment, ADD)
    assert run(monkeypatch, site, plan=True) == 0
    assert site.ran == ["topology_plan"]
    capsys.readouterr()
    site = Site(environment, LEAVE)
    assert run(monkeypatch, site) == 0
    assert site.ran == ["topology"]
    said = capsys.readouterr().out.splitlines()
    assert said[0] == "web1: the broker holds what is declared; 1 undeclared and left alone"


@pytest.mark.parametrize("plan", [True, False])
def test_what_cannot_change_ends_it_before_anything_is_done(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment, plan: bool
) -> None:
    site = Site(environment, REFUSE, ADD)
    assert run(monkeypatch, site, plan=plan) == 1
    assert site.ran == ["topology_plan" if plan else "topology"]
    assert capsys.readouterr().out.splitlines() == [
        "web1: 1 to add, 1 that the broker cannot change",
        "  x queue `x` on vhost `app` exists with `durable` `False`",
        "    hint: rabbitmqctl delete_queue x",
        "  + queue `q` on vhost `app`: durable true",
    ]


def test_a_password_that_services_use_is_left_to_up(
    monkeypatch: pytest.MonkeyPatch, environment: Environment
) -> None:
    ours = {**PASSWORD, "what": "user `app`"}
    site = Site(environment, ours)
    with pytest.raises(StackError, match="the password of user `app` on web1 changes") as caught:
        run(monkeypatch, site)
    assert (caught.value.faults[0].hint, site.ran) == ("./inv up", ["topology"])
    site = Site(environment, {**PASSWORD, "what": "user `shop`"})
    assert run(monkeypatch, site) == 0
    assert site.ran == ["topology", "applied"]


@pytest.mark.parametrize("what", ["user `app`", "permissions of user `app` on vhost `app`"])
def test_so_is_the_removal_of_their_login(
    monkeypatch: pytest.MonkeyPatch, environment: Environment, what: str
) -> None:
    with pytest.raises(StackError, match=f"services still need the {what}"):
        run(monkeypatch, Site(environment, {**LEAVE, "action": "remove", "what": what}))
    assert run(monkeypatch, Site(environment, {**LEAVE, "action": "remove"})) == 0


def test_a_queue_is_declared_anew_unless_workers_have_to_be_told(
    environment: Environment, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    types = {"before": {"arguments": {"x-queue-type": "classic"}}, "after": {"arguments": {}}}
    free, taken = (
        {"action": "renew", "what": f"queue `{name}` on vhost `app`", **types} for name in ("q", "math")
    )
    site = Site(environment, free)
    assert run(monkeypatch, site) == 0
    assert site.ran == ["topology", "applied"]
    assert "web1: 1 to delete and declare anew" in capsys.readouterr().out
    site = Site(environment, free, taken)
    assert run(monkeypatch, site, plan=True) == 0
    with pytest.raises(StackError, match="queue `math` on vhost `app` on web1 is declared anew") as caught:
        run(monkeypatch, site)
    assert caught.value.hint == "./inv up"


def test_a_broker_that_is_not_there_is_left_to_up(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    site = Site(environment, ADD, answers=False)
    with pytest.raises(StackError, match="no broker answers on web1"):
        run(monkeypatch, site)
    assert capsys.readouterr().out.startswith("web1: no broker answers yet; 1 to add\n")


def test_programs_get_it_as_json(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], environment: Environment
) -> None:
    run(monkeypatch, Site(environment, ADD), plan=True, as_json=True)
    (found,) = json.loads(capsys.readouterr().out)
    assert (found["host"], found["answers"], found["plan"][0]["what"]) == ("web1", True, ADD["what"])


@pytest.mark.parametrize("entries", [(), (ADD,)])
def test_a_policy_that_loses_tasks_fails_the_run_whatever_was_declared(monkeypatch, environment, entries):
    site = Site(environment, *entries)
    site.effects = [Fault("the policy `cap` wins")]
    assert run(monkeypatch, site, plan=True) == 0
    with pytest.raises(StackError, match="`cap` wins"):
        run(monkeypatch, site)
