"""The application's Python starts with beat's account, or in beat's container."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import beat_history
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError

from tests.unit.shared.hosts.placement import USER


def with_python(home, text):
    python = home / "venv/bin/python"
    python.parent.mkdir(parents=True)
    python.write_text(f"#!/bin/sh\n{text}\n")
    python.chmod(0o755)
    return str(home)


def test_the_account_is_set_before_the_start(monkeypatch):
    given = {}

    def run(words, seconds, **options):
        given.update(options)
        raise OSError

    monkeypatch.setattr("os.geteuid", lambda: 0)
    monkeypatch.setattr(beat_history.programs, "run", run)
    with pytest.raises(HintedError):
        beat_history.run("/home", "/beat", "nobody")
    assert given["user"] != 0


def test_a_container_has_its_own_account(tmp_path):
    home = with_python(tmp_path, 'echo "$3 $4 $INSIDE"; cat')
    through = ["sh", "-c", 'INSIDE=$0 "$@"', "stack-beat"]
    assert beat_history.run(home, "/beat", "no-such-user", through=through) == "read /beat stack-beat\n"
    assert beat_history.run(home, "/beat", "no-such-user", "{}", through) == "leave /beat stack-beat\n{}"


def test_a_failure_has_the_programs_last_line(tmp_path):
    home = with_python(tmp_path, "echo Traceback >&2; echo 'PermissionError: schedule' >&2; exit 1")
    with pytest.raises(
        HintedError, match=f"`/beat` cannot be read as user `{USER}`: PermissionError: schedule"
    ):
        beat_history.run(home, "/beat", USER)
