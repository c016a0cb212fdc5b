"""Log lines are chosen by time and by task; the lines of a traceback belong to the line before them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import log_lines

from tests.unit.shared.hosts.packed_calls import in_child

LOG = """\
[2026-12-20 10:00:00,123: INFO/MainProcess] Task shop.mail[one] received
[2026-12-20 10:00:01,123: ERROR/ForkPoolWorker-1] Task shop.mail[one] raised unexpected: ValueError()
Traceback (most recent call last):
ValueError
[2026-12-20 10:00:02,123: INFO/MainProcess] Task shop.mail[two] received
"""


def read(folder: Path, **options: Any) -> list[str]:
    """What a host answers."""
    where = {"supervisor": "supervisord", "names": ["worker"], "folder": folder}
    lines = in_child(log_lines.read, wanted=log_lines.Wanted(**{"count": 50, **options}), **where)
    return [line["text"] for line in lines]


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "worker.log").write_text(LOG, encoding="utf-8")
    return tmp_path


def test_a_task_s_lines_come_with_its_traceback(folder: Path) -> None:
    assert read(folder, task="one") == LOG.splitlines()[:4]
    assert read(folder, task="two") == LOG.splitlines()[4:]


def test_only_new_lines_are_chosen_by_time_and_the_last_ones_by_number(folder: Path) -> None:
    moment = log_lines.time_of(LOG.splitlines()[1])
    assert read(folder, since=moment) == LOG.splitlines()[1:]
    assert read(folder, count=2) == LOG.splitlines()[-2:]


def test_lines_of_the_file_before_come_first(folder: Path) -> None:
    (folder / "worker.log").rename(folder / "worker.log.1")
    (folder / "worker.log").write_text("[2026-12-20 11:00:00,1: INFO/MainProcess] new\n", encoding="utf-8")
    assert read(folder, count=2) == [LOG.splitlines()[-1], "[2026-12-20 11:00:00,1: INFO/MainProcess] new"]
