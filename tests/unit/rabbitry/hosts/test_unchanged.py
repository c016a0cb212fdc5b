"""`up` leaves Ansible out only when nothing that it reads on this machine has changed."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_record
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import unchanged as preflight_unchanged

from rabbitry import report
from rabbitry.ansible import inventory_digest
from rabbitry.connections.connection import Connection
from rabbitry.controller import sudo
from rabbitry.errors import StackError
from rabbitry.hosts import unchanged
from rabbitry.hosts.unchanged import ALL_BUT_SOURCES, BROKER, HOST
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.stack_document import document

SOON = 10.0


@pytest.fixture
def environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Environment:
    """An environment after a successful `up`, with one application in a directory."""
    release, team = tmp_path / "release", tmp_path / "team"
    for path, text in (
        (release / "roles/redis/tasks/main.yml", "[]"),
        (release / "roles/celery_app/files/sample/tasks.py", "app"),
        (team / "inventory/local.yml", "all: {}"),
        (team / "inventory/group_vars/local.yml", "stack_vhost: \"{{ lookup('env', 'SHOP_VHOST') }}\""),
        (team / "projects/shop/tasks.py", "app"),
        (team / "projects/uv.lock", "celery==5.7.0"),
        (team / "keys/first", "the first key"),
        (team / "keys/other", "the other key"),
        (team / "wheels/a-1-py3-none-any.whl", "zip"),
        (team / ".state/local/secrets/app", "secret"),
        (team / ".state/local/secrets/certificates/ca.crt", "a CA"),
    ):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    (team / ".git").mkdir()
    monkeypatch.setattr(unchanged, "PRODUCT", release)
    monkeypatch.setattr(sudo, "is_needed", lambda: False)
    monkeypatch.setenv("SHOP_VHOST", "shop")
    monkeypatch.setenv("ANSIBLE_TIMEOUT", "10")
    found = Environment("local", team / "inventory/local.yml", team)
    (team / "key").symlink_to("keys/first")
    recorded = {
        "schema": run_record.SCHEMA,
        "hosts": {host["name"]: {"asked": {}, "digest": "a", "wanted": {}} for host in document()["hosts"]},
        "sources": [str(team / "projects/shop")],
        "read": {
            "opened": [str(team / name) for name in ("key", "looked-for.txt", "projects/shop/.env")],
            "for_sources": [str(team / "wheels"), str(team / "projects/shop")],
            "tested": {str(team / "flag"): ""},
            "stored": [str(found.state / "token")],
            "environment": ["SHOP_VHOST"],
            "unrecorded": [],
        },
    }
    (found.state / run_record.NAME).write_text(json.dumps(recorded))
    assert not unchanged.are_inputs_unchanged(found, HOST)
    unchanged.remember(found, time.time() + SOON, HOST)
    return found


def test_nothing_has_changed(environment: Environment) -> None:
    assert unchanged.are_inputs_unchanged(environment, HOST)
    assert (environment.state / run_record.NAME).stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(
    "change",
    [
        lambda team: (team / "inventory/group_vars/local.yml").write_text("stack_vhost: other"),
        lambda team: (team / "inventory/host_vars").mkdir() or (team / "inventory/host_vars/a").touch(),
        lambda team: (team / "projects/shop/tasks.py").write_text("app2"),
        lambda team: (team / "projects/shop/new.py").touch(),
        lambda team: (team / "projects/shop/tasks.py").chmod(0o755),
        lambda team: (team / "projects/uv.lock").write_text("celery==5.6.0"),
        lambda team: (team / ".state/local/secrets/app").write_text("newest"),
        lambda team: (team / ".state/local/secrets/certificates/ca.crt").unlink(),
        lambda team: (team / "../release/roles/redis/tasks/main.yml").write_text("[{}]"),
        lambda team: (team / "keys/first").write_text("the second key"),
        lambda team: shutil.copy2(team / "keys/other", team / "keys/new").replace(team / "keys/first"),
        lambda team: (team / "key").unlink() or (team / "key").symlink_to("keys/other"),
        lambda team: (team / "keys/first").unlink(),
        lambda team: (team / "wheels/a-2-py3-none-any.whl").touch(),
        lambda team: (team / "looked-for.txt").touch(),
        lambda team: (team / "flag").touch(),
        lambda team: (team / ".state/local/token").touch(),
        lambda team: (team / ".state/local/stack.json").write_text("{}"),
        lambda team: (team / ".gitignore").write_text("*.csv"),
        lambda team: os.environ.update(SHOP_VHOST="other"),
        lambda team: os.environ.update(ANSIBLE_TIMEOUT="7"),
        lambda team: (team / ".state/local" / run_record.NAME).write_text("{}"),
    ],
)
def test_each_input_counts(environment: Environment, change: Callable[[Path], object]) -> None:
    change(environment.root)
    assert not unchanged.are_inputs_unchanged(environment, HOST)


@pytest.mark.parametrize(
    ("name", "counts"),
    [
        ("db.sqlite3", False),
        ("new.log", False),
        ("film.mp4", False),
        (".env.local", True),
        ("sent.log", True),
        ("uv.lock", True),
    ],
)
def test_an_ignored_file_counts_only_if_it_decides_the_release(
    environment: Environment, name, counts
) -> None:
    shop = environment.root / "projects/shop"
    subprocess.run(["git", "init", "-q", shop], check=True)
    (shop / ".gitignore").write_text("*.sqlite3\n*.log\n.env*\nuv.lock\n")
    (shop / "db.sqlite3").touch()
    excludes = [(str(shop), ["*.mp4", "!sent.log"])]
    run_record.write(environment.state, run_record.read(environment.state) | {"excludes": excludes})
    unchanged.remember(environment, time.time() + SOON, HOST)
    (shop / name).write_text("more")
    assert unchanged.are_inputs_unchanged(environment, HOST) != counts


def test_a_folder_that_no_release_has_is_not_looked_into(environment: Environment) -> None:
    (media := environment.root / "projects/shop/media").mkdir()
    unchanged.remember(environment, time.time() + SOON, HOST)
    (media / "upload.png").touch()
    assert unchanged.are_inputs_unchanged(environment, HOST)


def test_a_run_that_has_read_what_is_not_recorded_is_left_to_ansible(environment: Environment) -> None:
    recorded = run_record.read(environment.state)
    recorded["read"]["unrecorded"] = ["lookup pipe"]
    run_record.write(environment.state, recorded)
    unchanged.remember(environment, time.time() + SOON, HOST)
    assert not any(
        unchanged.are_inputs_unchanged(environment, part) for part in (HOST, BROKER, ALL_BUT_SOURCES)
    )


@pytest.mark.parametrize("edited", ["inventory/group_vars/local.yml", "projects/shop/tasks.py", "key"])
def test_what_was_edited_during_the_run_is_not_taken_for_its_input(
    environment: Environment, edited: str
) -> None:
    path = environment.root / edited
    before = path.stat().st_ctime
    while path.stat().st_ctime == before:
        path.write_text("stack_vhost: other")
    unchanged.remember(environment, path.stat().st_ctime, HOST)
    assert not unchanged.are_inputs_unchanged(environment, HOST)


def test_topology_may_rely_on_the_last_up_but_not_the_other_way_round(environment: Environment) -> None:
    assert unchanged.are_inputs_unchanged(environment, BROKER)
    (environment.root / "inventory/group_vars/local.yml").write_text("stack_vhost: other")
    assert not unchanged.are_inputs_unchanged(environment, BROKER)
    unchanged.remember(environment, time.time() + SOON, BROKER)
    assert unchanged.are_inputs_unchanged(environment, BROKER)
    assert not unchanged.are_inputs_unchanged(environment, HOST)


def described(environment: Environment, data: object) -> None:
    environment.stack.write_text(json.dumps(data))
    unchanged.remember(environment, time.time() + SOON, HOST)


@pytest.fixture
def host(environment: Environment, monkeypatch: pytest.MonkeyPatch) -> Mock:
    """The functions that are called on the stack's host."""
    described(environment, document())
    call = Mock(return_value={"time": 0})
    monkeypatch.setattr(Connection, "call", call)
    return call


@pytest.mark.parametrize(
    ("runs_on", "answer", "is_left_out"),
    [("hosts", True, True), ("hosts", False, False), ("compose", True, False)],
)
def test_ansible_is_left_out_where_the_broker_has_not_changed(
    environment: Environment, host: Mock, runs_on: str, answer: bool, is_left_out: bool
) -> None:
    described(environment, {**document(), "runs_on": runs_on})
    host.return_value = answer
    assert unchanged.is_unchanged(environment, report.Progress(), BROKER) is is_left_out
    assert host.called is (runs_on == "hosts")


@pytest.mark.parametrize("notes", [None, [{"message": "Redis has the account `bob`", "hint": "redis-cli"}]])
@pytest.mark.usefixtures("host")
def test_warnings_about_an_unchanged_host_are_printed(
    environment: Environment,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    notes: object,
) -> None:
    monkeypatch.setattr(preflight_unchanged, "notes_if_unchanged", lambda seen, recorded: notes)
    assert unchanged.is_unchanged(environment, report.Progress(), HOST) is bool(notes)
    assert ("warning: Redis has the account `bob`" in capsys.readouterr().err) is bool(notes)


def test_a_slow_host_is_left_to_ansible_and_a_refusal_of_sudo_is_not(
    environment: Environment, host: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    host.side_effect = StackError("host localhost gave no answer within 20 s")
    assert not unchanged.is_unchanged(environment, report.Progress(), HOST)
    monkeypatch.setattr(sudo, "unattended", Mock(side_effect=StackError("sudo does not let")))
    with pytest.raises(StackError, match="sudo does not let"):
        unchanged.is_unchanged(environment, report.Progress(), HOST)


def test_a_host_without_a_record_is_left_to_ansible(environment: Environment, host: Mock) -> None:
    data = document()
    data["hosts"].append({**data["hosts"][0], "name": "left-out"})
    described(environment, data)
    assert not unchanged.is_unchanged(environment, report.Progress(), HOST) and not host.called


@pytest.mark.parametrize("name", [".rabbitry/.state/prod/log/1.log", ".venv/pyvenv.cfg"])
def test_what_no_release_has_does_not_count(environment: Environment, name: str) -> None:
    path = environment.root / "projects/shop" / name
    path.parent.mkdir(parents=True)
    path.touch()
    assert unchanged.are_inputs_unchanged(environment, HOST)


@pytest.mark.parametrize(
    ("edited", "is_source"),
    [
        ("projects/shop/tasks.py", True),
        ("projects/uv.lock", True),
        ("wheels/b-1-py3-none-any.whl", True),
        ("../release/roles/celery_app/files/sample/tasks.py", True),
        # In the source's folder, and read for the plan.
        ("projects/shop/.env", False),
        ("inventory/group_vars/local.yml", False),
        ("../release/roles/redis/tasks/main.yml", False),
        (".state/local/applications.json", False),
    ],
)
def test_deploy_relies_on_all_but_the_sources(environment: Environment, edited: str, is_source: bool) -> None:
    (environment.root / edited).write_text("x: edited")
    assert unchanged.are_inputs_unchanged(environment, ALL_BUT_SOURCES) is is_source


def test_up_does_not_rely_on_a_deployment(environment: Environment) -> None:
    (environment.root / "projects/shop/tasks.py").write_text("deployed")
    unchanged.remember(environment, time.time() + SOON, ALL_BUT_SOURCES)
    assert not unchanged.are_inputs_unchanged(environment, HOST)


def test_a_crash_of_the_comparison_leaves_the_work_to_ansible(environment: Environment, host: Mock, capsys):
    host.side_effect = KeyError("pids")
    assert not unchanged.is_unchanged(environment, report.Progress(), HOST)
    said = capsys.readouterr()
    assert "unexpected KeyError in rabbitry/hosts/unchanged.py:" in said.err and "Hosts" not in said.out


def test_a_path_in_a_closed_folder_has_a_digest(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    before = inventory_digest.of_paths([tmp_path / "pip.conf"])
    with monkeypatch.context() as patch:
        for name in ("stat", "lstat", "readlink"):
            patch.setattr(Path, name, Mock(side_effect=PermissionError(13, "Permission denied")))
        closed = inventory_digest.of_paths([tmp_path / "pip.conf"])
    assert closed not in ("", before)
