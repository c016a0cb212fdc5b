"""libexec/rotate-logs, which keeps the logs of launchd's jobs small, and the same limit elsewhere."""

from __future__ import annotations

import re
import runpy
import subprocess
import sys
from pathlib import Path

import pytest

from rabbitry.stack.environment import ROOT
from tests.support.repository import text

PROGRAM = ROOT / "roles/service/files/rotate-logs"
LIMIT = runpy.run_path(str(PROGRAM))["LIMIT"]
LARGE = b"x" * LIMIT
MEGABYTES = LIMIT // 2**20


def rotate(folder: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-IS", PROGRAM, folder], capture_output=True, text=True, timeout=60
    )


def test_three_old_logs_are_kept_and_the_service_goes_on_writing(tmp_path: Path) -> None:
    (tmp_path / "small.log").write_bytes(LARGE)
    with (tmp_path / "a.log").open("ab", buffering=0) as service:
        for turn in b"12345":
            service.write(LARGE + bytes([turn]))
            assert rotate(tmp_path).returncode == 0
        service.write(b"new")
    ends = {path.name: path.read_bytes().lstrip(b"x") for path in tmp_path.iterdir()}
    assert ends == {"a.log": b"new", "a.log.1": b"5", "a.log.2": b"4", "a.log.3": b"3", "small.log": b""}


def test_the_log_of_a_formula_is_emptied_through_its_link(tmp_path: Path) -> None:
    folder, target = tmp_path / "rabbitry", tmp_path / "redis.log"
    folder.mkdir()
    target.write_bytes(LARGE + b"1")
    (folder / "redis-server.log").symlink_to(target)
    (folder / "never-started.log").symlink_to(tmp_path / "none")
    assert rotate(folder).returncode == 0
    assert (folder / "redis-server.log").is_symlink() and target.read_bytes() == b""
    assert (folder / "redis-server.log.1").read_bytes() == LARGE + b"1"


def test_a_log_that_cannot_be_copied_stays_whole_and_the_others_are_rotated(tmp_path: Path) -> None:
    for name in ("a.log", "b.log"):
        (tmp_path / name).write_bytes(LARGE + b"1")
    (tmp_path / ".a.log.part").symlink_to(tmp_path / "none/x")
    done = rotate(tmp_path)
    assert done.returncode == 1 and "a.log` cannot be rotated" in done.stderr
    assert [(tmp_path / name).stat().st_size for name in ("a.log", "b.log")] == [len(LARGE) + 1, 0]


@pytest.mark.parametrize(
    ("path", "pattern", "size"),
    [
        (
            "plugins/module_utils/services/supervisord.py",
            r'stdout_logfile_maxbytes": "(\w+)',
            f"{MEGABYTES}MB",
        ),
        ("compose/compose.yaml", r"max-size: (\w+)", f"{MEGABYTES}m"),
        ("compose/program.yaml", r"max-size: (\w+)", f"{MEGABYTES}m"),
        ("roles/rabbitmq/templates/etc/rabbitmq/rabbitmq.conf.j2", r"rotation\.size = (\w+)", str(LIMIT)),
        ("docs/problems.md", r"rotated at (\d+ \w+)", f"{MEGABYTES} MB"),
    ],
)
def test_logs_are_rotated_at_the_same_size_everywhere(path: str, pattern: str, size: str) -> None:
    """Hosts get rotate-logs and the files for Docker as they are, so these cannot share a constant."""
    assert set(re.findall(pattern, text(path))) == {size}
