"""The connection over ssh: the inventory's settings, one question for sudo, and hosts that are lost."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import version
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import folder
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import serve
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ssh_access import Login

from rabbitry import report
from rabbitry.ansible import host_lock, logins, process, ssh_access, ssh_login
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection, Streams
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document

SECRET = "it's $open {{ sesame }}"
# Stands in for ssh and sshd. A host's name says how it behaves.
SSH = """#!/bin/sh
printf '%s\\n' "$@" >>"${0%/*}/words"
for word; do host=$line; line=$word; done
case "$*" in *ControlMaster=auto*) [ ! -e "${0%/*}/$host.cut" ] || exit 255 ;; esac
[ ! -e "${0%/*}/$host.dead" ] || { cat "${0%/*}/$host.dead" >&2; exit 255; }
[ "$host" != chatty ] || echo Welcome
echo 'Never share your password.' >&2
HOST=$host exec sh -c "$line"
"""
# As sudo 1.9: the password is one line of standard input, and is read only where one is needed.
SUDO = """#!/bin/sh
while [ "$1" != -- ]; do [ "$1" != -S ] || reads=yes; shift; done; shift
case $HOST in tty) echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1 ;; asks*)
    [ -n "$reads" ] || { echo 'sudo: a password is required' >&2; exit 1; }
    IFS= read -r typed
    [ "$typed" = "$(cat "${0%/*}/password")" ] || { echo 'Sorry, try again.' >&2; exit 1; }
esac
exec "$@"
"""
CALL = Call.of(version.numbers, version="4.0.5")


@dataclass
class Site:
    environment: Environment
    logins: dict[str, dict[str, Any]] = field(default_factory=dict)
    typed: list[str] = field(default_factory=list)
    questions: list[str] = field(default_factory=list)

    def add(self, *names: str, **settings: Any) -> list[Connection]:
        login = {"user": "me", "is_plain": True, "sudo": "sudo", "python": "", "inventory": "inventory"}
        for name in names:
            pythons = ["python-missing", sys.executable]
            self.logins[name] = {**login, "ssh": ["ssh", "-p", "22", name], "pythons": pythons, **settings}
        data = document()
        data["hosts"] = [{**data["hosts"][0], "name": name, "connection": "ssh"} for name in names]
        return connect.to_all(self.environment, Stack.from_data(data))

    def ask(self, question: str) -> str:
        self.questions.append(question)
        return self.typed.pop(0)

    def kill(self, name: str, words: str) -> None:
        (self.environment.root / f"{name}.dead").write_text(words)

    @property
    def words(self) -> str:
        return (self.environment.root / "words").read_text()


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    for name, text in (("ssh", SSH), ("sudo", SUDO), ("id", "#!/bin/sh\necho 1000"), ("password", SECRET)):
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    made = Site(Environment("far", tmp_path / "far.yml", tmp_path))
    monkeypatch.setattr(
        logins, "read", lambda _: {name: Login(**login) for name, login in made.logins.items()}
    )
    monkeypatch.setattr(logins, "test_access", lambda *_: pytest.fail("ssh can tell this alone"))
    monkeypatch.setattr(report, "ask_secret", made.ask)
    monkeypatch.setattr(report, "has_keyboard", lambda: True)
    yield made
    ssh_access._known.clear()
    ssh_login._known.clear()


def test_one_question_serves_all_hosts_and_later_playbooks(site: Site) -> None:
    connections = site.add("asks1", "free", "asks2")
    site.typed += ["wrong", SECRET]
    results = connect.each(connections, lambda one: one.call(CALL))
    assert results.answers == {name: [4, 0, 5] for name in ("asks1", "free", "asks2")}
    assert site.questions == ["sudo password of me on asks1, asks2: "] * 2
    assert ssh_access.enter(site.environment, lambda _: pytest.fail("asked again")).secret == SECRET
    assert "sesame" not in site.words


def test_a_password_does_not_reach_a_command_where_sudo_reads_none(site: Site) -> None:
    connections = site.add("asks", "free", password=SECRET)
    assert [one.run(["cat"], stdin="input").output for one in connections] == ["input", "input"]
    assert site.questions == []


def test_a_host_that_cannot_be_reached_is_tried_once_until_it_is_forgotten(site: Site) -> None:
    connections = site.add("free", "gone")
    site.kill("gone", "ssh: connect to host gone port 22: Connection timed out")
    for _ in range(2):
        assert [*connect.each(connections, lambda one: one.run_as_user("true")).answers] == ["free"]
    assert connections[1].run_as_user("echo there") == "" and connections[1].lost()
    assert site.words.splitlines().count("gone") == 1
    (site.environment.root / "gone.dead").unlink()
    ssh_login.forget(site.environment)
    connect.enter(connections)
    assert connections[1].run_as_user("echo there") == "there\n"


def test_a_wrong_password_of_the_inventory_is_named(site: Site) -> None:
    with pytest.raises(StackError, match="does not accept the password in `ansible_become_password`"):
        connect.enter(site.add("asks", password="no"))


def test_a_host_without_root_needs_no_sudo(site: Site) -> None:
    (mac,) = site.add("asks", sudo="", python=sys.executable)
    assert mac.call(CALL) == [4, 0, 5] and "sudo" not in site.words


@pytest.mark.parametrize(
    "words",
    ["ssh: connect to host dead port 22: No route to host", "Connection timed out during banner exchange"],
)
def test_the_others_answer_while_a_host_is_dead(site: Site, words: str) -> None:
    connections = site.add("dead", "asks")
    site.kill("dead", words)
    site.typed.append(SECRET)
    results = connect.each(connections, lambda one: one.call(CALL))
    assert list(results.answers) == ["asks"]
    assert [fault.message.partition(":")[0] for fault in results.faults] == ["host dead cannot be reached"]
    assert site.words.splitlines().count("dead") == 1, "each try waits for its time limit"


def test_a_host_that_dies_later_cannot_be_reached(site: Site) -> None:
    (connection,) = site.add("free")
    connection.enter()
    site.kill("free", "Timeout, server free not responding.")
    with pytest.raises(StackError, match="host free cannot be reached"):
        connection.call(CALL)
    assert "ServerAliveInterval" in site.words


def test_the_calls_to_a_host_share_a_login_that_no_other_host_has(site: Site) -> None:
    for connection in site.add("free", "other"):
        connection.call(CALL)
        connection.run_as_user("true")
    paths = [word for word in site.words.splitlines() if word.startswith("ControlPath=")]
    assert len(paths) == 6 and len(set(paths)) == 2


def test_a_shared_login_that_ends_without_a_word_is_explained_by_a_new_one(site: Site) -> None:
    (connection,) = site.add("free")
    connection.enter()
    (site.environment.root / "free.cut").touch()
    site.kill("free", "ssh: connect to host free port 22: No route to host")
    with pytest.raises(StackError, match=r"host free cannot be reached: .*No route"):
        connection.call(CALL)


def test_the_lock_is_renewed_by_ssh_and_only_where_that_fails_by_ansible(site: Site, monkeypatch) -> None:
    connect.enter(site.add("asks", password=SECRET))
    ssh_login._known[site.environment].ways["su"] = ssh_login.Way(Mock(), is_by_ansible=True)
    monkeypatch.setattr(process, "ad_hoc", by_ansible := Mock())
    answer = programs.Answer(0, f'\n{serve.MARK}{{"result": "waiting for a lock"}}', "")
    monkeypatch.setattr(programs, "run", by_ssh := Mock(return_value=answer))
    waiting = host_lock.mark(site.environment, ["asks", "su"], "renewed", None, is_here=False)
    assert waiting == {"asks": "waiting for a lock"}
    ((argv,), options) = by_ssh.call_args
    assert by_ssh.call_count == 1 and argv[-2] == "asks" and '"function": "renew"' in options["stdin"]
    assert by_ansible.call_args.args[1] == ["su"]


@pytest.mark.parametrize(("name", "is_plain"), [("su", False), ("chatty", True), ("tty", True)])
def test_what_ssh_cannot_do_alone_is_left_to_ansible(
    site: Site, monkeypatch: pytest.MonkeyPatch, name: str, is_plain: bool
) -> None:
    (connection,) = site.add(name, is_plain=is_plain)
    monkeypatch.setattr(
        logins, "test_access", lambda *_: {name: ssh_access.HostAccess(name, (), "", "entered")}
    )
    monkeypatch.setattr(
        process, "execute", lambda _, __, task, ___: programs.run(task.argv, stdin=task.stdin)
    )
    assert connection.call(CALL) == [4, 0, 5]


def test_an_archive_travels_whole_in_both_directions(site: Site, tmp_path: Path) -> None:
    (connection,) = site.add("asks", password=SECRET)
    content, archive = bytes(range(256)) * 4096, tmp_path / "archive"
    for name in ("from", "to"):
        (tmp_path / name).mkdir()
    (tmp_path / "from/file").write_bytes(content)
    assert connection.on_files(folder, ["pack", f"{tmp_path}/from"], Streams(target=archive)).code == 0
    assert connection.on_files(folder, ["unpack", f"{tmp_path}/to"], Streams(source=archive)).code == 0
    assert (tmp_path / "to/file").read_bytes() == content
    assert archive.stat().st_mode & 0o077 == 0


def test_a_peek_needs_neither_ansible_nor_a_password(site: Site) -> None:
    known, unknown = site.add("asks", "other")
    site.logins.clear()
    site.environment.prepare()
    access = {"name": "asks", "ssh": ["ssh", "asks"], "user": "me", "state": "password"}
    (site.environment.state / "access.json").write_text(json.dumps({"hosts": [access]}))
    assert (known.peek(CALL, 30), unknown.peek(CALL, 30)) == ([4, 0, 5], None)
