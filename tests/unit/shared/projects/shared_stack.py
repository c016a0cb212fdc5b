"""A stack with projects, whose servers are stand-ins that note what is deleted."""

from __future__ import annotations

import json
from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from rabbitry.ansible import playbooks
from rabbitry.backup import definitions
from rabbitry.connections import connect
from rabbitry.messages import access
from rabbitry.projects import membership, removal
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import recorded
from tests.unit.shared.projects.user_machine import Machine
from tests.unit.shared.stack import stack_document


class Shared:
    def __init__(self, here: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
        self.here, self.document = here, {}
        self.with_keys, self.deleted, self.permissions, self.runs = set(), [], [], []
        self.in_broker = {"users": [], "vhosts": []}
        for module in (access, removal):
            monkeypatch.setattr(module, "open_servers", lambda *_: nullcontext(self))
        monkeypatch.setattr(removal, "management", lambda clients: self)
        monkeypatch.setattr(definitions, "read", lambda clients: self.in_broker)
        monkeypatch.setattr(removal, "_delete_directories", lambda *_: None)
        monkeypatch.setattr(connect, "enter", lambda connections: None)
        monkeypatch.setattr(playbooks, "run", self.play)

    def redis(self, db: int):
        return Database(self, db)

    def request(self, method: str, path: str):
        return self.permissions if method == "GET" else self.deleted.append(path)

    def play(self, playbook: str, environment: Environment, *, extra, **_):
        self.runs.append(extra)
        self.describe(environment)
        return SimpleNamespace()

    def describe(self, environment: Environment, *also: str) -> None:
        """Write the model, with the projects that are in the stack."""
        state = environment.state
        projects = [one for one in recorded(state) if one.copy(state).exists() or one.name in also]
        apps = [stack_document.application(one.name, db=one.db) for one in projects]
        document = {**stack_document.document(), "apps": apps or [stack_document.application()]}
        environment.stack.write_text(json.dumps(document | self.document))

    def init(self, name: str, code: str = "") -> Environment:
        folder = self.here.project(name)
        (folder / "cache.py").write_text(code)
        return self.here.init(folder)

    def up(self, environment: Environment) -> Environment:
        self.describe(environment, environment.app())
        environment.in_use.write_text("{}")
        membership.settle(environment)
        return self.here.at(self.here.home / environment.app())

    def delete(self, environment: Environment) -> None:
        stack = Stack.load(environment.stack)
        removal.remove(environment, stack, environment.project, yes=True, delete_data=True)


class Database(nullcontext):
    def __init__(self, shared: Shared, number: int) -> None:
        super().__init__(self)
        self.shared, self.number = shared, number

    def dbsize(self) -> int:
        return int(self.number in self.shared.with_keys)

    def flushdb(self) -> None:
        self.shared.deleted.append(self.number)


@pytest.fixture
def shared(here: Machine, monkeypatch: pytest.MonkeyPatch) -> Shared:
    return Shared(here, monkeypatch)
