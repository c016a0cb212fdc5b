"""A program is followed line by line, and ended with all that it started when its time is over."""

from __future__ import annotations

import signal
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes

from rabbitry.controller import programs
from rabbitry.errors import StackError
from tests.support.wait import wait_until


def follow(script: str, heard: list[str], folder: Path, seconds: float = 20) -> int:
    argv = ["sh", "-c", script]
    return programs.follow(argv, heard.append, folder=folder, environment={"WORD": "said"}, seconds=seconds)


def test_every_line_is_heard_and_the_exit_code_is_the_programs(tmp_path: Path) -> None:
    heard: list[str] = []
    assert follow("echo $WORD; pwd; echo complaint >&2; exit 3", heard, tmp_path) == 3
    assert heard == ["said", str(tmp_path), "complaint"]


def test_a_program_that_hangs_ends_with_its_children(tmp_path: Path) -> None:
    assert follow("sleep 60 & echo $! > child; wait", [], tmp_path, seconds=0.5) != 0
    child = (tmp_path / "child").read_text().strip()
    wait_until(lambda: not is_alive(child), 10, "the child ends")


def test_a_reader_that_fails_ends_the_program(tmp_path: Path) -> None:
    def refuse(line: str) -> None:
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        programs.follow(
            ["sh", "-c", "echo $$ > self; echo x; sleep 60"],
            refuse,
            folder=tmp_path,
            environment={},
            seconds=50,
        )
    wait_until(lambda: not is_alive((tmp_path / "self").read_text().strip()), 10, "the program ends")


@pytest.mark.parametrize("mac", [False, True])
def test_the_callers_language_and_python_stay_with_the_caller(
    monkeypatch: pytest.MonkeyPatch, mac: bool
) -> None:
    for name in ("LANG", "LC_CTYPE", "LANGUAGE", "PYTHONPATH", "PYTHONHOME", "PYTHONIOENCODING", "SHOP"):
        monkeypatch.setenv(name, "de_DE.UTF-8")
    monkeypatch.setattr(programs, "is_mac", lambda: mac)
    found = {line.partition("=")[0]: line for line in programs.run(["env"]).lines}
    assert {"SHOP", "LC_ALL", "PATH"} <= found.keys()
    assert not found.keys() & {"LANG", "LC_CTYPE", "LANGUAGE"} and not [x for x in found if "PYTHON" in x]
    assert found["LC_ALL"] == ("LC_ALL=en_US.UTF-8" if mac else "LC_ALL=C.UTF-8")
    assert programs.run(["env"], environment={"LANG": "wanted"}).output.count("LANG=wanted\n") == 1


def test_a_program_says_how_it_ended() -> None:
    assert programs.describe_exit(programs.run(["sh", "-c", "exit 3"]).code) == "exited with status 3"
    assert programs.describe_exit(programs.run(["sh", "-c", "kill -9 $$"]).code) == "was killed by signal 9"


def is_alive(pid: str) -> bool:
    """Say whether a process runs; one that only waits to be collected does not."""
    return processes.find(int(pid)) is not None


BECOMING = "from rabbitry.controller import programs; print('before'); programs.replace_process({argv!r})"


def test_a_program_takes_the_place_of_the_command() -> None:
    """Its exit code, and the signal of a pipe that nobody reads, which Python ignores."""
    argv = ["sh", "-c", "echo after; trap; kill -PIPE $$; echo not ended"]
    done = subprocess.run(
        [sys.executable, "-c", BECOMING.format(argv=argv)], capture_output=True, text=True, check=False
    )
    assert (done.stdout, done.returncode) == ("before\nafter\n", -13)


def test_a_program_that_is_not_there_is_an_error() -> None:
    with pytest.raises(StackError, match="`nothere` cannot be started"):
        programs.replace_process(["nothere"])
    assert signal.getsignal(signal.SIGPIPE) is signal.SIG_IGN, "a closed connection would end this process"


def test_a_program_without_an_answer_is_named_with_its_command() -> None:
    with pytest.raises(StackError, match=r"`sh` gave no answer within 0\.2 s") as caught:
        programs.run(["sh", "-c", "read x </dev/zero"], timeout=0.2)
    assert caught.value.hint == "sh -c 'read x </dev/zero'"
