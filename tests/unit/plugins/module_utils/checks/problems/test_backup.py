"""A backup that is missing or does not open is named; one that is whole and in time is not."""

from __future__ import annotations

import json
import os
import time
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import archive
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import backup
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import backups
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Service

from rabbitry.backup.keys import AgeKey, Key
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.backups import written
from tests.unit.shared.stack.stack_document import stack

NOW = datetime.now()


def question_with(*services: str) -> Question:
    host = replace(stack().hosts[0], name="web1", services=tuple(Service(name, "") for name in services))
    return Question(replace(stack(), hosts=(host,)), {}, "web1")


def troubles(folder: Path, **settings: object) -> dict[str, str]:
    """{check: what it says} of a host whose settings are a day old, and whose backup is due two hours ago."""
    at = (NOW - timedelta(hours=2)).strftime("%H:%M")
    file = folder / "backup.json"
    file.write_text(json.dumps({"directory": str(folder), "at": at, **settings}))
    os.utime(file, (0, time.time() - 86400))
    section = backups.collect(question_with(backups.SERVICE), file)
    found = host_evidence("web1", time.time(), {"backup": section}, {})
    said = {check.__name__: check(None, found) for check in (backup.overdue, backup.unreadable)}  # type: ignore[arg-type]
    return {name: one.wrong + "".join(one.evidence) for name, one in said.items() if one}


def made(folder: Path, hours: float, key: AgeKey | None = None) -> Path:
    place = folder / (NOW - timedelta(hours=hours)).strftime(archive.NAME)
    return written(place, {"definitions.json": b"{}", "redis.jsonl": b"{}\n"}, key)


def test_one_in_time_is_no_problem(tmp_path: Path) -> None:
    made(tmp_path, 1)
    assert troubles(tmp_path) == {}


@pytest.mark.parametrize(("hours", "says"), [(0, "is missing"), (26.5, "is of 20")])
def test_a_missing_one_is_named(tmp_path: Path, hours: float, says: str) -> None:
    if hours:
        made(tmp_path, hours)
    assert [*troubles(tmp_path)] == ["overdue"] and says in troubles(tmp_path)["overdue"]


def test_one_that_does_not_open_is_named(tmp_path: Path) -> None:
    place = made(tmp_path, 1, Key(b"sesame", "").for_age())
    assert troubles(tmp_path) == {}
    (place / "redis.jsonl").write_bytes(b"[]")
    assert "redis.jsonl` was changed" in troubles(tmp_path)["unreadable"]
    (place / "redis.jsonl").unlink()
    assert "No such file" in troubles(tmp_path)["unreadable"]


def test_a_host_without_daily_backups_has_no_such_problem(tmp_path: Path) -> None:
    question = question_with()
    assert backups.collect(question, tmp_path / "missing") is None
    found = host_evidence("web1", time.time(), {"backup": None}, {})
    assert backup.overdue(None, found) is None and backup.unreadable(None, found) is None  # type: ignore[arg-type]


def test_a_host_that_saves_only_data_needs_a_backup_only_if_it_has_some(tmp_path: Path) -> None:
    settings = {
        "only_data": True,
        "host": "web2",
        "state": str(tmp_path),
        "applications": {"app": "/opt/app"},
    }
    (tmp_path / "data").mkdir()
    assert troubles(tmp_path, **settings) == {}
    (tmp_path / "data/db.sqlite3").touch()
    place = made(tmp_path, 1)
    assert [*troubles(tmp_path, **settings)] == ["overdue"], "that one is of another host"
    place.rename(f"{place}-web2")
    assert troubles(tmp_path, **settings) == {}
