"""`logs` puts the lines of all hosts in order, and refuses a time that is none before it asks a host."""

from __future__ import annotations

import json
import os
from datetime import datetime
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call

from rabbitry.commands.diagnosis import logs as verb
from rabbitry.connections import supervisors
from rabbitry.connections.connection import Command, Connection
from rabbitry.connections.local import Local
from rabbitry.connections.ssh import Ssh
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document

NOW = datetime(2026, 12, 20, 15, 0).timestamp()


@pytest.fixture
def environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Environment:
    """Two hosts; the worker on the second one wrote its line first."""
    data = document()
    (first,) = data["hosts"]
    data["hosts"] = [first, first | {"name": "web2", "connection": "ssh", "supervisor": "supervisord"}]

    def answer(connection: Connection, call: Call) -> object:
        time, asked = 1000 if connection.host.name == "web2" else 2000, call.arguments
        name = f"{asked['supervisor']} {asked['names'][0]}"
        return [{"time": time, "service": name, "text": f"about {asked['wanted'].task}"}]

    monkeypatch.setattr(verb, "current", lambda _: Stack.from_data(data))
    monkeypatch.setattr(Connection, "call", answer)
    monkeypatch.setattr(Local, "enter", lambda _: None)
    monkeypatch.setattr(Ssh, "enter", lambda _: None)
    return Environment("local", tmp_path / "inventory/local.yml", tmp_path)


def test_the_lines_of_all_hosts_are_in_the_order_of_their_times(
    environment: Environment, capsys: pytest.CaptureFixture[str]
) -> None:
    verb.logs(environment, "worker-default", task="one", as_json=True)
    assert json.loads(capsys.readouterr().out)["lines"] == [
        {"host": "web2", "time": 1000, "service": "supervisord stack-worker-default", "text": "about one"},
        {"host": "localhost", "time": 2000, "service": "systemd stack-worker-default", "text": "about one"},
    ]


@pytest.mark.parametrize(("most", "notes"), [(1, 2), (2, 0)])
def test_a_note_says_when_older_lines_are_left_out(
    environment: Environment,
    most: int,
    notes: int,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setattr(verb.log_lines, "MOST", most)
    verb.logs(environment, "worker-default", since="2h")
    assert capsys.readouterr().err.count("only the newest 1 such lines") == notes


def test_lines_to_come_are_not_old_ones(environment: Environment) -> None:
    with pytest.raises(StackError, match="new lines only"):
        verb.logs(environment, follow=True, since="10m")


@pytest.mark.parametrize(
    ("since", "before"),
    [
        ("90s", 90),
        ("10m", 600),
        ("2h", 7200),
        ("3d", 259200),
        ("14:30", 1800),
        ("2026-12-20 14:00", 3600),
        ("9:30", 19800),
        ("9:30:05", 19795),
        ("2026-12-20 9:30", 19800),
    ],
)
def test_a_time_can_be_said_in_several_ways(since: str, before: int) -> None:
    assert verb.moment(since, NOW) == NOW - before


def test_a_number_for_the_time_leads_to_the_option_for_lines():
    with pytest.raises(StackError) as refused:
        verb.moment("100", NOW)
    assert refused.value.hint == "./inv logs --lines 100"


@pytest.mark.parametrize("since", ["10 minutes ago", "yesterday", "25:00", "9:3", "-5m"])
def test_another_word_is_no_time(environment: Environment, since: str) -> None:
    with pytest.raises(StackError, match=f"`{since}` is not a time"):
        verb.logs(environment, since=since)


@pytest.fixture
def readers(monkeypatch):
    """{supervisor: the shell line that reads its log}; a line of input comes first, as for sudo."""
    lines = {}

    def privileged(_, argv):
        return Command(["sh", "-c", 'read password; exec "$@"', "sh", *argv], "secret\n")

    monkeypatch.setattr(supervisors, "logs", lambda host, *_, **__: ["sh", "-c", lines[host.supervisor]])
    monkeypatch.setattr(Local, "_privileged", privileged)
    monkeypatch.setattr(Ssh, "_privileged", privileged)
    return lines


def test_all_hosts_are_followed_at_once_and_one_that_ends_is_named(environment, readers, tmp_path, capsys):
    os.mkfifo(fifo := tmp_path / "fifo")
    # Neither ends unless the other runs.
    readers["systemd"] = f"printf ha; cat {fifo}; printf 'no end of line'"
    readers["supervisord"] = f"echo lf >{fifo}; printf '\\033[2Jplain\\n'; exit 3"
    assert verb.logs(environment, "worker", follow=True) == 1
    said = capsys.readouterr()
    assert sorted(said.out.splitlines()) == [
        "localhost | half",
        "localhost | no end of line",
        "web2      | plain",
    ]
    assert "host web2 is no longer followed: its reader exited with status 3" in said.err


def test_a_host_that_refuses_does_not_stop_the_others(environment, readers, monkeypatch, capsys):
    def refuse(*_):
        raise StackError("host web2 cannot be reached", "ssh web2")

    readers.update(systemd="echo here", supervisord="")
    monkeypatch.setattr(Ssh, "_privileged", refuse)
    verb.logs(environment, "worker", follow=True)
    said = capsys.readouterr()
    assert said.out == "localhost | here\n" and "host web2 cannot be reached" in said.err


def test_ctrl_c_ends_the_readers_that_no_signal_reaches(environment, readers, monkeypatch):
    pids = []

    def interrupt(line):
        pids.append(int(line.split()[-1]))
        if pids[1:]:
            raise KeyboardInterrupt

    readers.update(dict.fromkeys(("systemd", "supervisord"), "echo $$; while :; do sleep 0.1; done"))
    monkeypatch.setattr(verb.report, "foreign", interrupt)
    monkeypatch.setattr(verb.programs, "_terminate", lambda _: None)
    with pytest.raises(KeyboardInterrupt):
        verb.logs(environment, "worker", follow=True)
    for pid in pids:
        with pytest.raises(ProcessLookupError):
            os.kill(pid, 0)


@pytest.mark.parametrize(
    ("line", "warnings"),
    [
        (
            "15:00:00 web1 systemd-journald[31]: Suppressed 1200 messages from stack-beat.service",
            2,
        ),
        ("15:00:00 web1 launch[7]: Suppressed 1200 messages from stack-beat.service", 0),
    ],
)
def test_a_warning_says_when_lines_were_dropped(environment, monkeypatch, capsys, line, warnings):
    monkeypatch.setattr(Connection, "log", lambda *_: [line])
    verb.logs(environment, "worker-default")
    assert " ".join(capsys.readouterr().err.split()).count("dropped 1,200 lines of `stack-beat`") == warnings


def test_the_lines_of_a_task_have_journalds_notice() -> None:
    texts = ["[2026-12-20 15:00:00,000: INFO] other", "Suppressed 7 messages from stack-beat.service"]
    lines = [verb.Line(1, "stack-beat", text) for text in texts]
    assert verb.Wanted(50, task="one").among(lines) == lines[1:]
