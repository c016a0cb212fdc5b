"""The command shows the watchers' findings and alerts, and says what to do where there is none."""

from __future__ import annotations

import copy
import json
import time
from pathlib import Path
from typing import Any

import pytest

from rabbitry.commands.diagnosis import watch
from rabbitry.errors import StackError
from rabbitry.hosts import ask
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import WATCHER, Stack
from tests.unit.shared.stack.stack_document import document

ENVIRONMENT = Environment("shop", Path("inventory/shop.yml"), Path())
HEALTHY: dict[str, Any] = {
    "watched": True,
    "state": "running",
    "verb": "",
    "sees": [],
    "told": [],
    "messages": [],
    "targets": ["mailto:ops@example.org"],
}


def answers(monkeypatch: pytest.MonkeyPatch, answer: dict[str, Any], *, watched: bool = True) -> list[Any]:
    """Let the only host answer this; returns the modules that are asked."""
    data = copy.deepcopy(document())
    if watched:
        data["hosts"][0]["services"].append({"name": WATCHER, "description": ""})
    asked: list[Any] = []

    def all_hosts(environment: object, stack: object, module: str, *rest: object) -> Any:
        asked.append(module)
        return {"localhost": answer}, ()

    monkeypatch.setattr(watch, "current", lambda environment: Stack.from_data(data))
    monkeypatch.setattr(ask, "all_hosts", all_hosts)
    return asked


def test_nothing_wrong_is_success(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    told = {"time": time.time() - 120, "text": "web1: over\n  really"}
    answers(monkeypatch, {**HEALTHY, "messages": [told]})
    assert watch.watch(ENVIRONMENT) == 0
    said = capsys.readouterr().out
    assert "mailto:ops@example.org" in said and "2 min ago  web1: over" in said


@pytest.mark.parametrize(
    ("answer", "message", "hint"),
    [
        ({"sees": [{"wrong": "`w` hangs", "command": "./inv fix x"}]}, "localhost: `w` hangs", "./inv fix x"),
        ({"state": "stopped"}, "the watcher of localhost is stopped", "./inv fix watch/down"),
    ],
)
def test_what_is_wrong_has_its_command(
    answer: dict[str, Any],
    message: str,
    hint: str,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    answers(monkeypatch, {**HEALTHY, **answer})
    assert watch.watch(ENVIRONMENT) == 1
    said = capsys.readouterr().err
    assert message in said and f"hint: {hint}" in said
    assert watch.watch(ENVIRONMENT, as_json=True) == 1
    document = json.loads(capsys.readouterr().out)
    assert not document["healthy"] and document["hosts"]["localhost"]["state"]


def test_a_test_names_who_did_not_take_it(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    taken = {"watched": True, "targets": {"mailto:a@example.org": "", "slack:example.org": "it answers 404"}}
    assert answers(monkeypatch, taken) == []
    assert watch.watch(ENVIRONMENT, test=True) == 1
    assert (
        "the alert from localhost to slack:example.org was not delivered: it answers 404"
        in capsys.readouterr().err
    )


def test_without_a_watcher_it_says_how_to_get_one(monkeypatch: pytest.MonkeyPatch) -> None:
    answers(monkeypatch, {}, watched=False)
    with pytest.raises(StackError, match="no alerts are sent") as error:
        watch.watch(ENVIRONMENT)
    assert "stack_watch_notify" in error.value.hint
