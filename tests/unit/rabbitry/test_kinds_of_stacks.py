"""Every command on every kind of stack: it is refused for the kind's reason, or it begins its work."""

from __future__ import annotations

import json
import os
import shlex
import socket
import subprocess
import sys
from dataclasses import replace
from typing import get_args

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.abilities import REFUSALS, Ability, Kind
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.brokers import broker_kind
from invoke import Config, Context
from invoke.parser import Parser, ParserContext

from rabbitry import tasks
from rabbitry.ansible import playbooks
from rabbitry.cli import command
from rabbitry.commands.daily.run import run
from rabbitry.connections.connection import Connection
from rabbitry.detect.own_settings import OF_DEV
from rabbitry.dev.session import Session
from rabbitry.found import environment as found_environment
from rabbitry.found import model as found_model
from rabbitry.stack import machine
from rabbitry.stack.environment import Environment, find
from rabbitry.stack.model import Stack
from tests.support.repository import ROOT
from tests.unit.shared.stack.stack_document import SECRETS, application, document

FOUND = {
    "found servers": "uses existing servers that `dev` found, but `{}` needs a stack that Rabbitry has set up"
}
RELEASE = FOUND | {"servers only": "`{}` needs a release, but `app` is not deployed"}
HOSTS = FOUND | {"containers": "a stack in containers has no host to take out"}
CLUSTER = FOUND | {"Redis as broker": "no cluster of brokers", "managed broker": "adds and removes nodes"}
# {a command as it is typed: {each kind that refuses it: words of the refusal}}. All other kinds must run it.
ROWS = {
    "up": FOUND,
    "up --upgrade": FOUND | {"containers": "`--upgrade` is for packages of hosts"},
    "smoke": RELEASE,
    "down": FOUND,
    "down --drain 5": FOUND | {"containers": "for a stack on hosts", "managed broker": "does not report"},
    "destroy --yes": {},
    "describe": FOUND,
    "images": FOUND,
    "dev": {},
    "env": {},
    "call": {},
    "schedule": {},
    "run -- true": RELEASE,
    "deploy": RELEASE | {"containers": "the stack `local` runs in containers, which have no releases"},
    "rollback": RELEASE | {"containers": "which have no releases"},
    "restart": FOUND,
    "status": {},
    "tasks": {},
    "dead-letters": FOUND | {"Redis as broker": "keeps none that", "servers only": "`app` is not deployed"},
    "logs": FOUND,
    "watch": FOUND | {"containers": "containers have no watcher"},
    "doctor": {},
    "fix --all": FOUND | {"containers": "in containers `up` fixes problems"},
    "backup": FOUND,
    "restore --source localhost:/backup": FOUND | {"containers": "has no host `localhost` with backups"},
    "secrets": FOUND,
    "certificates --ca": FOUND,
    "topology": FOUND | {"Redis as broker": "has no virtual hosts"},
    "nodes": CLUSTER,
    "maintenance": HOSTS,
    "reboot": HOSTS,
    "rebuild": CLUSTER | {"containers": "`rebuild` is for brokers on hosts"},
    "reset": FOUND | {"Redis as broker": "no objects to declare again", "managed broker": "empties nothing"},
}
WITHOUT_STACK = {"init", "new", "explain"}


class Begun(BaseException):
    """The command has started a program or opened a connection, so nothing has refused it."""


def begin(*_, **__):
    raise Begun


@pytest.fixture(autouse=True)
def closed_world(monkeypatch, tmp_path):
    """Nothing starts and nothing connects; the hosts have no other stack, and none is in maintenance."""
    for owner, name in (
        (subprocess.Popen, "__init__"),
        (os, "execvp"),
        (socket.socket, "connect"),
        (socket.socket, "connect_ex"),
        (playbooks, "run"),
        (Session, "run"),
    ):
        monkeypatch.setattr(owner, name, begin)
    # A Mac starts `ps` before it deletes a temporary folder, also after a refusal.
    monkeypatch.setattr(processes, "table", lambda *_: {})
    monkeypatch.setattr(Connection, "run_as_user", lambda self, script: "")
    monkeypatch.setattr("rabbitry.controller.programs.is_root", lambda: True)
    monkeypatch.setattr(machine, "on_host", lambda: None)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "share"))
    monkeypatch.chdir(tmp_path)


def model_of(kind: str) -> dict:
    """The stack.json of a kind of stack."""
    stack = document()
    is_redis, is_managed = "Redis" in kind, "managed" in kind
    broker = broker_kind("redis" if is_redis else "rabbitmq", ("brokers", "backends") if is_managed else ())
    stack["broker"] = {key: broker[key] for key in ("name", "service")}
    stack["managed"] = sorted({broker["service"], "redis-server"}) if is_managed else []
    stack["runs_on"] = "compose" if "containers" in kind else "hosts"
    stack["tls"] = {"trusted": "a CA", "closed": []}
    stack["apps"][0]["servers_only"] = "servers only" in kind
    stack["hosts"][0]["services"].append({"name": "stack-watch", "description": "the watcher"})
    if is_redis:
        stack |= {"endpoints": stack["endpoints"] | {"amqp": None, "management": None}, "brokers": []}
    return stack


def set_up(kind: str, folder, monkeypatch) -> Environment:
    """Let the commands find a stack of this kind."""
    if kind == "found servers":
        (folder / "shop").mkdir()
        (folder / "shop" / "tasks.py").write_text("from celery import Celery\napp = Celery()\n")
        found = found_environment.begin(folder / "shop", OF_DEV, is_agreed=True)
        found_model.write(found)
        found.agree(["redis://localhost:6379/0"])
        for module in ("found", "stack"):
            monkeypatch.setattr(f"rabbitry.{module}.environment.project_around", lambda: found.folder)
        monkeypatch.setattr(command, "find", lambda *_, **__: find(root=folder))
        return found
    environment = Environment("local", folder / "inventory" / "local.yml", folder)
    environment.inventory.parent.mkdir()
    environment.inventory.write_text("local: {}\n")
    environment.prepare()
    environment.secrets.write_text(json.dumps(SECRETS))
    environment.in_use.write_text("{}")
    environment.stack.write_text(json.dumps(model_of(kind)))
    monkeypatch.setattr(command, "find", lambda *_, on="": replace(environment, on=on))
    return environment


def answer(typed: str, monkeypatch, capsys) -> tuple[object, str]:
    """Run a command as the command line does; returns "begun" or its exit code, and what it has printed."""
    words = shlex.split(typed)
    task = getattr(tasks, words[0].replace("-", "_"))
    monkeypatch.setattr(sys, "argv", ["inv", *words])
    # `run` has taken the command line at its import.
    monkeypatch.setattr(run, "__defaults__", (*run.__defaults__[:-1], sys.argv))
    (parsed,) = Parser([ParserContext(words[0], args=task.get_arguments())]).parse_argv(words)
    try:
        task(Context(Config(lazy=True)), **parsed.as_kwargs)
        end = 0
    except Begun:
        end = "begun"
    except SystemExit as ended:
        end = ended.code
    printed = capsys.readouterr()
    return end, printed.out + printed.err


def test_each_command_has_a_row():
    commands = {name for name, one in vars(tasks).items() if isinstance(one, command.Command)}
    assert commands - WITHOUT_STACK == {typed.split()[0].replace("-", "_") for typed in ROWS}, (
        "decide what each kind of stack does with the command, and write that into ROWS"
    )
    assert not any(getattr(tasks, name).is_on_stack for name in WITHOUT_STACK)
    assert {kind for row in ROWS.values() for kind in row} <= REFUSALS.keys() == set(get_args(Kind))


def test_some_kind_lacks_each_ability_but_the_servers():
    assert set(get_args(Ability)).difference(*REFUSALS.values()) == {"servers"}


@pytest.mark.parametrize("kind", get_args(Kind))
def test_each_command_is_refused_for_its_reason_or_begins(kind, tmp_path, monkeypatch, capsys):
    wrong = []
    for number, (typed, row) in enumerate(ROWS.items()):
        (folder := tmp_path / str(number)).mkdir()
        set_up(kind, folder, monkeypatch)
        end, said = answer(typed, monkeypatch, capsys)
        if kind in row:
            is_right = end == 1 and row[kind].format(typed.split()[0]) in said and "\nhint: " in said
        else:
            is_right = end in ("begun", 0)
        wrong += [] if is_right else [f"{typed}: {end}, {said!r}"]
    assert not wrong, "\n".join(wrong)


@pytest.mark.parametrize(
    ("kind", "typed", "words"),
    [
        ("managed Redis", "nodes", "Redis carries the tasks"),
        ("servers only with Redis", "dead-letters", "Redis carries the tasks"),
        ("servers only in containers", "deploy", "needs a release"),
        ("servers only", "run -- true", 'hint: eval "$(./inv env)"'),
        ("servers only", "dead-letters --app other", "has no application `other`"),
        ("hosts", "down --drain 5 --on compose", "for a stack on hosts"),
    ],
)
def test_which_refusal_is_printed(kind, typed, words, tmp_path, monkeypatch, capsys):
    set_up(kind, tmp_path, monkeypatch)
    end, said = answer(typed, monkeypatch, capsys)
    assert end == 1 and words in said


def test_only_the_application_that_is_meant_counts(tmp_path, monkeypatch, capsys):
    stack = model_of("servers only")
    stack["apps"].append(application("shop", db=1) | {"account": stack["apps"][0]["account"]})
    set_up("servers only", tmp_path, monkeypatch).stack.write_text(json.dumps(stack))
    assert "`app` is not deployed" in answer("dead-letters --app app", monkeypatch, capsys)[1]
    for typed in ("dead-letters", "dead-letters --app shop", "smoke"):
        assert answer(typed, monkeypatch, capsys)[0] == "begun"


def test_a_damaged_model_stops_only_what_depends_on_its_broker(tmp_path, monkeypatch, capsys):
    set_up("hosts", tmp_path, monkeypatch).stack.write_text("{")
    assert "cannot be used" in answer("down --drain 5", monkeypatch, capsys)[1]
    for typed in ("down", "up --upgrade"):
        assert answer(typed, monkeypatch, capsys)[0] == "begun"


@pytest.mark.parametrize(
    "path", sorted(ROOT.glob("tests/released/*/stack_json.json")), ids=lambda path: path.parent.name
)
def test_the_model_of_a_release_opens_and_lacks_what_that_release_wrote_down(path):
    """Each file has what `describe` of its release has written, by the kind of the stack."""
    for kind, written in json.loads(path.read_bytes()).items():
        stack = Stack.from_data(written)
        assert set(stack.kinds) == {"hosts", kind}
        assert {one for one in get_args(Ability) if not stack.can(one)} == {
            "mounted code",
            *written.get("broker", {}).get("lacks", ()),
        }
