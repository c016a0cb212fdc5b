"""A command that stops services is announced where there are watchers, and its end too, however it ends."""

from __future__ import annotations

import copy
import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run, ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.planned_stops import say
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.quick_check import command_at_work

from rabbitry.controller import programs, sudo
from rabbitry.hosts.planned_stops import alerts_silenced
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import WATCHER, Stack
from tests.unit.shared.stack.stack_document import document

ENVIRONMENT = Environment("local", Path("inventory/local.yml"), Path())


def stack(*, watched: bool = True) -> Stack:
    data = copy.deepcopy(document())
    if watched:
        data["hosts"][0]["services"].append({"name": WATCHER, "description": ""})
    return Stack.from_data(data)


def test_the_watcher_of_this_machine_is_silent_until_the_command_ends(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    root = tmp_path / "ledger"
    root.mkdir()
    (root / ledger.RUN).touch()

    def run(argv: object, *, stdin: str, **options: Any) -> programs.Answer:
        say(**json.loads(stdin)["arguments"], root=root)
        return programs.Answer(0, "", "")

    monkeypatch.setattr(programs, "run", run)
    monkeypatch.setattr(sudo, "is_needed", lambda: False)
    with pytest.raises(KeyboardInterrupt), alerts_silenced(ENVIRONMENT, stack(), "restart"):
        assert command_at_work(current_run.last(root)) == "restart"
        raise KeyboardInterrupt
    assert command_at_work(current_run.last(root)) == ""


def test_without_a_watcher_nothing_is_run(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(programs, "run")
    with alerts_silenced(ENVIRONMENT, stack(watched=False), "restart"):
        pass
