"""Under `dev --debug` each usual way to stop in a task borrows the terminal of `dev`."""

from __future__ import annotations

import socket
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.injected.rabbitry_breakpoint import PROMPT
from tests.unit.shared.projects.under_dev import TASKS, project


@pytest.mark.parametrize(
    "line", ["breakpoint()", "import pdb; pdb.set_trace()", "from ipdb import set_trace; set_trace()"]
)
def test_the_debugger_stops_in_the_caller(tmp_path: Path, line: str) -> None:
    own = project(tmp_path, {**TASKS, "ipdb.py": "def set_trace():\n    raise OSError\n"})
    given = replace(own, place=replace(own.place, debugger=Path("socket"))).variables()
    (tmp_path / "keys").write_text("p order * 6\ncontinue\n")
    code = f"def task(order):\n    {line}\n    return order\ntask(7)"
    with socket.socket(socket.AF_UNIX) as server, pytest.MonkeyPatch.context() as patch:
        # The path of a socket is short.
        patch.chdir(tmp_path)
        server.bind("socket")
        server.listen()
        server.settimeout(120)
        with (
            subprocess.Popen([sys.executable, "-c", code], env=given, stdin=subprocess.DEVNULL) as process,
            server.accept()[0] as connection,
            Path("keys").open() as keys,
            Path("screen").open("w") as screen,
        ):
            assert connection.recv(1) == PROMPT
            socket.send_fds(connection, [PROMPT], [keys.fileno(), screen.fileno()])
            assert process.wait(120) == 0
    assert "(Pdb) 42" in (tmp_path / "screen").read_text()
