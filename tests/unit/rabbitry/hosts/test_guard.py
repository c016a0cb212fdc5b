"""Commands without a playbook ask their model's hosts whose stack they have, and leave doubts to Ansible."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from rabbitry.ansible import playbooks
from rabbitry.controller import programs
from rabbitry.hosts import guard
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack import stack_document
from tests.unit.shared.stack.invocations import invocation

OWN, OTHER = (f'{{"schema": 1, "env": "{name}"}}\n' for name in ("local", "local-2"))


@dataclass
class Hosts:
    """Answers by the first word of a command, `sh` or the destination of ssh; notes the playbooks."""

    environment: Environment
    answers: dict[str, str] = field(default_factory=dict)
    played: list[str] = field(default_factory=list)

    def describe(self, *remote: str, **more: str) -> None:
        document = stack_document.document() | more
        document["hosts"] += [{**document["hosts"][0], "name": one, "connection": "ssh"} for one in remote]
        access = [{"name": one, "ssh": ["ssh", one], "user": "", "state": "entered"} for one in remote]
        (self.environment.state / "access.json").write_text(json.dumps({"hosts": access}))
        self.environment.stack.write_text(json.dumps(document))

    def run(self, argv: Sequence[str], timeout: float, stdin: str = "") -> programs.Answer:
        name = argv[-2] if argv[0] == "ssh" else argv[0]
        if name not in self.answers:
            return programs.Answer(255, "", f"ssh: connect to host {name} port 22: No route to host")
        return programs.Answer(0, self.answers[name], "")

    def checked(self, verb: str = "restart") -> list[str]:
        self.played.clear()
        guard.check(self.environment, invocation(verb))
        return self.played


@pytest.fixture
def hosts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hosts:
    made = Hosts(Environment("local", tmp_path / "local.yml", tmp_path))
    made.environment.inventory.touch()
    made.environment.prepare()
    monkeypatch.setattr(programs, "run", made.run)
    monkeypatch.setattr(playbooks, "run", lambda playbook, *_, **__: made.played.append(playbook))
    return made


def test_the_own_stack_an_empty_host_and_a_lost_one_need_no_playbook(hosts: Hosts) -> None:
    assert hosts.checked() == []
    hosts.describe("empty", "lost")
    hosts.answers = {"sh": OWN + OTHER, "empty": ""}
    assert hosts.checked() == []


@pytest.mark.parametrize("name", ["sh", "web2"])
def test_one_host_of_another_stack_is_enough(hosts: Hosts, name: str) -> None:
    hosts.describe("web1", "web2")
    hosts.answers = {"sh": OWN, "web1": OWN, "web2": OWN, name: f"Welcome\n{OTHER}{OWN}"}
    assert hosts.checked() == ["describe"]
    assert hosts.checked("up") == []


def test_a_host_that_only_tells_root_is_asked_by_ansible_if_the_model_is_old(hosts: Hosts) -> None:
    hosts.describe()
    hosts.answers = {"sh": "unreadable\n"}
    assert hosts.checked() == []
    os.utime(hosts.environment.stack, (0, 0))
    assert hosts.checked() == [playbooks.GUARD]


def test_containers_that_this_folder_has_not_started_are_checked_by_ansible(hosts: Hosts) -> None:
    hosts.describe(runs_on="compose")
    hosts.answers = {"sh": OTHER}  # the machine's own stack is no concern of containers
    assert hosts.checked() == [playbooks.GUARD]
    hosts.environment.in_use.touch()
    assert hosts.checked() == []
