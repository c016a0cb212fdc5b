"""A test without hosts neither sees nor touches this machine's stack, accounts, ports, processes or home."""

from __future__ import annotations

import os
import pwd
import shutil
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.isolation import HIDE, hidden_machine
from tests.support.repository import ROOT

# Every Linux and every Mac has this file, and this account.
FILE, ACCOUNT = Path("/etc/hosts"), "_www" if sys.platform == "darwin" else "bin"


def unhidden(action):
    view = hidden_machine._view
    hidden_machine.show_only(None)
    try:
        return action()
    finally:
        hidden_machine.show_only(view)


def test_the_files_of_the_machine_do_not_exist() -> None:
    assert unhidden(FILE.exists) and not FILE.exists() and not os.access(FILE, os.R_OK)
    assert FILE.parent.is_dir() and list(FILE.parent.iterdir()) == list(FILE.parent.glob("*")) == []
    for action in (FILE.read_text, lambda: os.utime(FILE), lambda: os.open(FILE, os.O_RDONLY)):
        with pytest.raises(FileNotFoundError):
            action()


@pytest.mark.parametrize(
    "folder", ["/var/lib/rabbitry", "/var/tmp/a", "/opt/homebrew/var", f"{ROOT}/.state/a"]
)
def test_nothing_is_made_outside_of_the_temporary_folder(folder: str) -> None:
    with pytest.raises(PermissionError):
        Path(f"{folder}-of-a-test").mkdir()


def test_the_state_of_the_checkout_is_hidden_by_any_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    assert all(map(hidden_machine.is_hidden, [".state/local", "tests/../.state", f"{ROOT}/.state/local"]))
    assert not hidden_machine.is_hidden("tests/unit")


def test_the_home_is_an_empty_one() -> None:
    real = unhidden(lambda: pwd.getpwuid(os.getuid()).pw_dir)
    assert real != str(Path.home()) == pwd.getpwuid(os.getuid()).pw_dir and not any(Path.home().iterdir())


def test_other_accounts_are_unknown() -> None:
    assert unhidden(lambda: pwd.getpwnam(ACCOUNT)) and ACCOUNT not in [one.pw_name for one in pwd.getpwall()]
    with pytest.raises(KeyError):
        pwd.getpwnam(ACCOUNT)


def test_only_tools_can_be_run() -> None:
    found = unhidden(lambda: shutil.which("df", path=os.defpath))
    assert found and not shutil.which("df", path=os.defpath)
    assert subprocess.run(["sh", "-c", "df"], capture_output=True).returncode == 127
    with pytest.raises(FileNotFoundError):
        subprocess.run([found])


def test_a_port_of_a_service_is_closed_and_free(monkeypatch: pytest.MonkeyPatch) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        address = server.getsockname()
        socket.create_connection(address).close()
        monkeypatch.setattr(hidden_machine, "FIRST_FREE_PORT", address[1] + 1)
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(address)
        socket.create_server(address).close()
        table = Path("/proc/net/tcp")
        assert not table.exists() or f":{address[1]:04X} 00000000:0000" not in table.read_text()


@pytest.mark.linux("/proc, by which other processes are hidden")
def test_only_own_processes_are_seen_and_signalled() -> None:
    assert not Path(f"/proc/{os.getppid()}/stat").exists()
    with pytest.raises(ProcessLookupError):
        os.kill(os.getppid(), signal.SIGCONT)
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, env={"PATH": os.environ["PATH"]}) as child:
        assert Path(f"/proc/{child.pid}/stat").exists()
        child.terminate()
        assert child.wait() == -signal.SIGTERM


def test_a_python_that_the_test_starts_sees_no_more() -> None:
    program = f"import os; print(os.path.exists('{FILE}'), os.path.exists('{ROOT}/inv'))"
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "False True\n"
    assert subprocess.check_output([sys.executable, "-ISc", HIDE + program], text=True) == "False True\n"
