"""A user's machine on which `init` sets projects up, and what it leaves in their folders."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

from rabbitry import installation
from rabbitry.commands.setup import init as verb
from rabbitry.commands.setup.new import new
from rabbitry.projects import membership
from rabbitry.stack import machine
from rabbitry.stack.environment import Environment, find, plain
from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.stack import stack_document


class Machine:
    """A user's home, on a machine whose stack the test decides."""

    def __init__(self, home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.home, self.monkeypatch = home, monkeypatch
        self.stack: machine.Found | None = None
        self.own = home / "data/rabbitry"

    def project(self, path: str, procfile: str = "") -> Path:
        folder = self.home / path
        folder.mkdir(parents=True)
        (folder / "tasks.py").write_text('from celery import Celery\napp = Celery("tasks")\n')
        (folder / "web.py").write_text("from flask import Flask\napp = Flask(__name__)\n")
        (folder / "requirements.txt").write_text("celery\ngunicorn\n")
        (folder / "Procfile").write_text(procfile)
        return folder

    def init(self, folder: Path, **options: str) -> Environment:
        verb.init(root=folder, **options)
        return self.at(folder)

    def at(self, folder: Path, env: str = "") -> Environment:
        """The environment of a command in a folder."""
        self.monkeypatch.chdir(folder)
        return find(env, root=installation.team_folder())

    def up(self, environment: Environment, *apps: str) -> None:
        """Leave what `up` leaves, for a stack with these applications."""
        environment.prepare()
        document = stack_document.document()
        first = document["apps"][0]
        document["apps"] = [
            {**first, "name": name, "workers": [{**first["workers"][0], "service": f"stack-worker-{name}"}]}
            for name in apps or ["app"]
        ]
        document["hosts"][0]["services"] += [
            {"name": f"stack-worker-{one}", "description": ""} for one in apps
        ]
        environment.stack.write_text(json.dumps(document))
        environment.in_use.write_text("{}")
        membership.settle(environment)
        self.stack = machine.Found(environment.name, environment.state)

    def team(self, env: str = "local") -> Path:
        """A team's folder whose environment `env` has the machine."""
        folder = self.home / "infra"
        folder.mkdir()
        verb.init(root=folder)
        if env != "local":
            new(f"app {env}", root=folder)
        self.up(plain(env, folder))
        return folder


@pytest.fixture
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    made = Machine(tmp_path, monkeypatch)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    monkeypatch.setattr(verb, "IS_INSTALLED", True)
    monkeypatch.setattr(installation, "IS_INSTALLED", True)
    monkeypatch.setattr(machine, "on_host", lambda: made.stack)
    monkeypatch.setattr(machine, "in_containers", lambda env: None)
    monkeypatch.setattr(membership, "_answers", lambda port: False)
    return made


def servers(here: Machine, folder: Path, *hosts: str, env: str = "prod") -> Environment:
    verb.init(root=folder, env=env, host=list(hosts))
    return here.at(folder, env)


def in_git(folder: Path) -> list[str]:
    line = "git init -q . && git ls-files --others --exclude-standard .rabbitry"
    listed = subprocess.run(line, shell=True, cwd=folder, capture_output=True, text=True, check=True)
    return [Path(name).name for name in listed.stdout.split()]


ENCRYPTED = b"$ANSIBLE_VAULT;1.1;AES256\n3132\n"


def with_settings(here: Machine, content: bytes) -> Path:
    shop = here.project("shop")
    (shop / SETTINGS).parent.mkdir()
    (shop / SETTINGS).write_bytes(content)
    return shop
