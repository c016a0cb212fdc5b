"""The system's programs are found whatever PATH is."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import accounts, programs
from ansible_collections.rabbitry.stack.plugins.module_utils.host.programs import SYSTEM_FOLDERS

from rabbitry.controller import programs as on_controller


@pytest.mark.parametrize("path", ["", "/nowhere", "/usr/local/bin:/usr/games"])
def test_a_program_and_those_that_it_starts_are_found(path: str, tmp_path: Path, monkeypatch) -> None:
    for name, line in (("groupadd", "helper"), ("helper", "echo found")):
        (tmp_path / name).write_text(f"#!/bin/sh\n{line}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setattr(programs, "SYSTEM_FOLDERS", (str(tmp_path),))
    monkeypatch.setenv("PATH", path)
    accounts.run(["groupadd", "celery"])
    assert programs.find("groupadd") == str(tmp_path / "groupadd") and programs.find("useradd") is None
    assert on_controller.run(["groupadd"]).output == "found\n"


def test_the_users_folders_stay_first(monkeypatch) -> None:
    monkeypatch.setattr(programs, "SYSTEM_FOLDERS", SYSTEM_FOLDERS)  # the isolation has none
    monkeypatch.setenv("PATH", "/mine:/usr/bin")
    assert programs.search_path().startswith("/mine:/usr/bin:/usr/sbin:")
