"""A beat that nobody declared is found among the processes, and nothing else is taken for one."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes

from rabbitry.connections import connect
from rabbitry.doctor.beats import beats, is_at_work, running
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack import stack_document

OURS = "/opt/rabbitry/venv/bin/python /opt/rabbitry/venv/bin/celery -A sample beat -S rabbitry_beat:scheduler"


@pytest.mark.parametrize(
    "line",
    [
        "/usr/bin/python3 /srv/venv/bin/celery -A sample beat -l INFO",
        "celery --app=sample beat",
        "celery -Asample worker -B",
    ],
)
def test_a_beat_started_by_hand_is_found(line: str) -> None:
    assert beats([(7, line.split()), (8, OURS.split())], "sample") == [7]


@pytest.mark.parametrize(
    "line",
    [
        OURS,
        "celery -A other beat",
        "celery -A sample worker -n beat@host",
        "vim src/sample/beat.py",
        "celery -A",
    ],
)
def test_nothing_else_is_taken_for_one(line: str) -> None:
    assert beats([(7, line.split())], "sample") == []


@pytest.mark.as_linux
@pytest.mark.parametrize(
    ("sender", "line", "state", "works"),
    [
        ("gen7@web1", OURS, "S", True),
        ("gen7@web1", OURS, "T", False),  # stopped by a signal
        ("gen7@web1", "/sbin/init", "S", False),  # the number is another machine's
        ("gen8@web1", OURS, "S", False),
        ("gen7@web1", OURS, "Z", False),
        ("shop@web1", OURS, "S", False),
    ],
)
def test_a_beat_is_known_by_the_sender_of_its_messages(
    tmp_path: Path, sender: str, line: str, state: str, works: bool
) -> None:
    (tmp_path / "7").mkdir()
    (tmp_path / "7/cmdline").write_text(line.replace(" ", "\0") + "\0")
    (tmp_path / "7/stat").write_text(f"7 (cel) (ery) {state} 1 7 7" + " 0" * 16)
    assert is_at_work(sender, tmp_path) is works


@pytest.mark.programs("ps")
def test_on_a_mac_ps_says_whether_a_beat_works(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(processes, "is_darwin", lambda: True)
    command = [sys.executable, "-c", "input()", "rabbitry_beat:scheduler"]
    with subprocess.Popen(command, stdin=subprocess.PIPE) as beat:
        sender = f"gen{beat.pid}@laptop"
        try:
            assert is_at_work(sender, tmp_path) and not is_at_work(f"gen{os.getpid()}@laptop", tmp_path)
            beat.send_signal(signal.SIGSTOP)
            os.waitpid(beat.pid, os.WUNTRACED)
            assert not is_at_work(sender, tmp_path)
        finally:
            beat.kill()
    assert not is_at_work(sender, tmp_path)


def test_the_processes_of_a_host_are_read_without_a_password(tmp_path: Path) -> None:
    stack, command = stack_document.stack(), [sys.executable, "-c", "print(flush=True); input()", "two words"]
    connection = connect.to(Environment("local", tmp_path, tmp_path), stack, stack.hosts[0])
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        try:
            # A Mac's `ps` does not tell where an argument ends.
            words = " ".join(command).split() if sys.platform == "darwin" else command
            assert dict(running(connection))[process.pid][1:] == words[1:]
        finally:
            process.kill()
