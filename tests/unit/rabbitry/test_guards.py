"""Every command against every guard of the entrance. A new command is a row of TABLE, a new guard a column.

The commands are typed as a user does, and only their own work is left out. What each kind of stack refuses
is in test_kinds_of_stacks.py.
"""

from __future__ import annotations

import json
import socket
import subprocess
import sys
from contextlib import suppress
from dataclasses import asdict, replace
from functools import wraps
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.out_of_service import (
    FILE,
    Absence,
    Marks,
)
from invoke import Config, Context
from invoke.exceptions import ParseError
from invoke.parser import Parser, ParserContext

from rabbitry import tasks
from rabbitry.ansible import inventory, logins, playbooks, ssh_login
from rabbitry.cli import command, wrong_turns
from rabbitry.connections.ssh import Ssh
from rabbitry.controller import programs
from rabbitry.detect.own_settings import OF_DEV
from rabbitry.errors import NoStack
from rabbitry.found import environment as found_environment
from rabbitry.found import model as found_model
from rabbitry.hosts import guard, releases
from rabbitry.projects import from_hosts, sharing
from rabbitry.roster import record
from rabbitry.roster.record import Missed, Roster, print_file_script
from rabbitry.stack import absent, at_work, machine
from rabbitry.stack.project_folder import Project
from tests.unit.shared.stack.cluster_document import NAMES, controller, ssh

# Each column is a function below, which explains its letters. A dot says that the guard does nothing.
TABLE = """
                      stranger folder project clone secrets facts busy away without behind whole prod early
up                       .       x       .      .      x      x    x    o      b      c      .    .     .
up --check               .       x       .      .      .      .    .    o      x      x      .    .     .
up --upgrade             .       x       .      .      x      x    x    x      .      c      .    .     .
up --new-passwords       .       x       .      .      x      x    x    x      .      c      .    .     .
smoke                    x       .       x      x      .      .    .    o      .      x      x    .     .
down                     x       .       x      x      .      .    x    .      x      .      x    .     .
destroy                  x       x       .      .      .      .    x    .      x      .      .    .     x
describe                 x       .       x      .      .      .    .    .      .      .      .    x     .
images                   x       .       x      x      .      .    .    .      .      .      .    .     .
dev                      x       x       .      .      .      .    .    .      .      .      .    .     x
env                      .       .       x      x      .      .    .    .      .      .      .    .     .
call                     x       .       x      x      .      .    .    .      .      .      .    .     x
schedule                 x       .       x      x      .      .    .    .      .      .      .    .     .
run                      x       .       x      x      .      .    .    .      .      .      .    .     .
deploy                   x       .       x      x      x      x    x    o      b      x      .    x     .
deploy --list            x       .       x      x      .      .    .    o      x      x      .    x     .
deploy --json            x       .       x      x      .      .    .    o      x      x      .    x     .
rollback                 x       .       x      x      .      x    x    o      b      x      .    .     .
rollback --json          x       .       x      x      .      .    .    o      x      x      .    .     .
restart                  x       .       x      x      .      .    x    o      x      .      x    .     .
status                   x       .       x      x      .      .    .    .      .      x      x    x     .
tasks                    x       .       x      x      .      .    .    .      .      .      x    .     .
dead-letters             x       .       x      x      .      .    .    .      .      .      .    .     .
logs                     x       .       x      x      .      .    .    .      .      .      x    x     .
watch                    x       .       x      x      .      .    .    .      .      .      .    .     .
doctor                   x       .       x      x      .      .    .    .      .      x      x    x     .
fix                      x       .       x      x      .      .    x    .      .      .      .    .     .
fix --check              x       .       x      x      .      .    .    .      .      .      .    .     .
backup                   x       .       x      x      .      .    .    .      .      .      .    .     .
restore                  x       .       x      x      .      .    x    x      .      .      x    .     .
secrets                  x       .       x      x      .      .    .    .      .      .      x    .     .
certificates             x       .       x      x      .      .    .    .      .      .      .    .     .
certificates --renew     x       .       x      x      x      .    x    x      .      .      .    .     .
certificates --new-ca    x       .       x      x      x      .    x    x      .      .      .    .     .
topology                 x       .       x      x      x      .    x    o      b      x      .    .     .
topology --plan          x       .       x      x      .      .    .    o      x      x      .    .     .
topology --json          x       .       x      x      x      .    x    o      b      x      .    .     .
nodes                    x       .       x      x      .      .    .    .      .      x      .    .     .
nodes --remove h1        x       .       x      x      .      .    x    .      .      x      .    .     .
nodes --replace h1       x       .       x      x      x      .    x    .      .      x      .    .     .
nodes --recover h1       x       .       x      x      .      .    x    .      .      x      .    .     .
maintenance              x       .       x      x      .      .    x    .      .      .      .    .     .
reboot                   x       .       x      x      .      .    x    .      .      .      .    .     .
rebuild                  x       .       x      x      x      .    x    x      .      .      .    .     .
reset                    x       .       x      x      x      .    x    x      .      .      x    .     .
"""


class World:
    """A project with three servers, on which a command has only to pass the entrance."""

    def __init__(self, folder, typed, patch, capsys):
        self.folder, self.typed, self.patch, self.capsys = folder, typed, patch, capsys
        self.environment, self.stack = controller(folder / ".rabbitry")
        self.files = {}
        """What the hosts print, by the script that asks for it."""
        self.seal, self.playbooks, self.calls, self.work = '{"env": "prod"}', [], [], lambda: None
        patch.setattr(command, "find", lambda *_, **__: self.environment)
        patch.setattr(ssh_login, "run_as_user", self._print)
        patch.setattr(Ssh, "call", lambda _, call, seconds=None: self.calls.append(call.function) or [])
        patch.setattr(playbooks, "run", self._play)

    def _print(self, environment, name, login, script):
        return programs.Answer(0, self.files.get(script, self.seal), "")

    def _play(self, playbook, *_, **__):
        self.playbooks.append(playbook)

    def run(self, *more):
        """Type the command; returns whether its work has begun. `said` is what it has printed."""
        words, begun = [*self.typed.split(), *more], []
        task = getattr(tasks, words[0].replace("-", "_"))

        @wraps(task.function)
        def work(*_, **__):
            begun.append(self.work())

        self.patch.setattr(sys, "argv", ["inv", *words])
        with self.patch.context() as patch:
            patch.setattr(sys.modules[task.function.__module__], task.name, work)
            with suppress(SystemExit, ParseError):
                (parsed,) = Parser([ParserContext(words[0], args=task.get_arguments())]).parse_argv(words)
                task(Context(Config(lazy=True)), **parsed.as_kwargs)
        self.said = "".join(self.capsys.readouterr())
        return bool(begun)

    def refuses(self, reason):
        """Whether the command is refused for this reason; no other reason is expected."""
        has_begun = self.run()
        assert has_begun != (f"error: {reason}" in self.said), self.said
        return not has_begun


def stranger(world):
    """x: it asks the hosts whose stack they have, and lets a playbook judge that of another environment."""
    world.seal = '{"env": "staging"}'
    return world.run() and world.playbooks == ["describe"]


def folder(world):
    """x: it is refused if another folder has set up this machine's stack meanwhile."""
    world.environment = replace(world.environment, project=Project("app", str(world.folder), "", 1))
    world.patch.setattr(machine, "other_state", lambda *_: world.folder / "other/.state/prod")
    world.patch.setattr(guard, "is_local", lambda _: True)
    return world.refuses("the stack `prod` of this machine was set up from")


def project(world):
    """x: it is refused in the folder of a project that the stack lacks."""
    world.environment = replace(world.environment, project=Project("other", str(world.folder), "", 1))
    return world.refuses("the project `other` is not in the stack")


def clone(world):
    """x: in a new clone it first fetches the model from the hosts."""
    world.environment.stack.unlink()
    world.patch.setattr(type(world.environment), "mark_described", lambda _: None)
    return world.run() and world.playbooks == ["describe"]


def secrets(world):
    """x: it is refused in a clone that lacks the file of secrets."""
    remark = "# Secrets, such as a database's address, are in group_vars/prod.yml."
    world.environment.inventory.write_text(remark)
    return world.refuses("`.rabbitry/prod.yml` needs the secrets")


def facts(world):
    """x: it leaves on the hosts what it has found out about the application, for other clones."""

    def work():
        absent.begin_change(world.environment)
        (world.environment.state / from_hosts.FACTS).write_text("{}")

    world.work = work
    return world.run() and "keep_facts" in world.calls


def busy(world):
    """x: while it runs, other commands warn that it changes the stack."""
    seen = []
    world.work = lambda: seen.extend(at_work.changes(world.environment))
    return world.run() and bool(seen)


def away(world):
    """x: it is refused while a host is in maintenance. o: it leaves that host out."""
    world.files[print_file_script(FILE)] = json.dumps(asdict(Marks({"h3": Absence("ann", 0.0)})))
    return world.refuses("`ann` has taken host h3 out") or (
        absent.left_out(world.environment) == ["h3"] and "o"
    )


def without(world):
    """x: `--without` leaves a host out. b: that host is then recorded as behind."""
    if not world.run("--without", "h3"):
        return False
    assert absent.left_out(world.environment) == ["h3"]
    return "b" if "h3" in record.read(world.environment, world.stack).behind else "x"


def behind(world):
    """x: it warns of a host that is behind. c: it lets that host catch up."""
    record.keep_copy(world.environment, Roster("prod", {}, {"h3": Missed(("up",), 0)}))
    return world.run() and (
        "c" if "h3 has caught up" in world.said else "h3 has been out of date" in world.said
    )


def whole(world):
    """x: `--all` makes it a command for all projects of the stack."""
    world.environment = replace(world.environment, project=Project("other", str(world.folder), "", 1))
    return not world.run() and world.run("--all")


def prod(world):
    """x: if this machine has no stack, its hint is the same command for the servers."""

    def find(*_, **__):
        raise NoStack("there is no stack", "./inv up")

    world.patch.setattr(command, "find", find)
    world.patch.setattr(wrong_turns, "other_environments", lambda: ["prod"])
    return not world.run() and "--env prod" in world.said


def early(world):
    """x: on found servers, it runs before `dev` knows their addresses."""
    found = found_environment.begin(world.folder, OF_DEV, is_agreed=True)
    found_model.write(found)
    world.patch.setattr(found_environment, "project_around", lambda: found.folder)
    # On a Mac, deleting a folder starts `ps`.
    world.patch.setattr(found_environment, "forget", lambda *_: None)
    world.patch.setattr(command, "find", lambda *_, **__: sys.exit())
    world.patch.setattr("rabbitry.commands.setup.first_start._prepare", lambda _: None)
    return world.run()


@pytest.fixture(autouse=True)
def closed_world(monkeypatch, tmp_path):
    """Nothing starts and nothing connects."""
    monkeypatch.setattr(subprocess.Popen, "__init__", lambda _, argv, **__: pytest.fail(f"started {argv}"))
    monkeypatch.setattr(socket.socket, "connect", lambda _, to: pytest.fail(f"connected to {to}"))
    monkeypatch.setattr(Ssh, "enter", lambda _: None)
    monkeypatch.setattr(playbooks, "enter", lambda *_: None)
    monkeypatch.setattr(logins, "read", lambda _: {name: SimpleNamespace(ssh=ssh(name)) for name in NAMES})
    monkeypatch.setattr(inventory, "listed", lambda _: {"workers": {"hosts": NAMES}})
    monkeypatch.setattr(releases, "histories", lambda *_: {})
    monkeypatch.setattr(sharing, "warnings", lambda _: [])
    monkeypatch.setattr(machine, "other_state", lambda *_: None)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "share"))


HEAD, *LINES = TABLE.strip().splitlines()
GUARDS = HEAD.split()
ROWS = {" ".join(words[: -len(GUARDS)]): words[-len(GUARDS) :] for words in map(str.split, LINES)}


def test_each_command_has_a_row():
    on_stack = {
        one.name for one in vars(tasks).values() if isinstance(one, command.Command) and one.is_on_stack
    }
    assert on_stack == {typed.split()[0].replace("-", "_") for typed in ROWS}


@pytest.mark.parametrize("name", GUARDS)
def test_a_guard_does_to_each_command_what_the_table_says(name, tmp_path, monkeypatch, capsys):
    cells = {}
    for number, typed in enumerate(ROWS):
        (place := tmp_path / str(number)).mkdir()
        with monkeypatch.context() as patch:
            patch.chdir(place)
            cell = globals()[name](World(place, typed, patch, capsys))
        cells[typed] = "x" if cell is True else cell or "."
    assert cells == {typed: row[GUARDS.index(name)] for typed, row in ROWS.items()}
