"""The schedule's history is what the playbook answers for each application with a single beat."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from rabbitry.ansible import playbooks
from rabbitry.backup import beat_schedule
from rabbitry.stack.environment import Environment
from tests.support.repository import load

ENTRIES = {"often": [1.5, 7]}


def test_it_is_the_answer_of_the_playbook(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    def run(playbook: str, *_: Any, only: str) -> playbooks.Run:
        (block, _) = load(f"playbooks/tasks/{playbook}.yml")
        assert "rabbitry_answers" in block["block"][-1]["ansible.builtin.set_stats"]["data"]
        return playbooks.Run((), tmp_path, answers={"shop": ENTRIES, "blog": None})

    monkeypatch.setattr(playbooks, "run", run)
    beats = {"shop": (), "blog": ("web2",)}
    apps = [
        SimpleNamespace(name=name, beat=SimpleNamespace(host="web1", others=one))
        for name, one in beats.items()
    ]
    environment = Environment("local", tmp_path / "inventory.yml", tmp_path)
    assert beat_schedule.read(environment, SimpleNamespace(apps=apps)) == {"shop": ENTRIES}


@pytest.mark.parametrize(
    ("live", "is_news"),
    [
        (["2026-01-03", 8], False),
        (["2026-01-02", 7], False),
        (["2026-01-03", 0], True),
        (["2026-01-01", 9], True),
    ],
    ids=["sent since", "the same", "a new host", "an older stack"],
)
def test_beat_is_only_given_what_it_lacks(live: list[object], is_news: bool) -> None:
    stack: Any = SimpleNamespace(apps=[SimpleNamespace(name="shop", beat=SimpleNamespace(others=()))])
    saved = {"shop": {"daily": ["2026-01-02", 7]}}
    assert beat_schedule.newer_entries(stack, saved, {"shop": {"daily": live}}) == (saved if is_news else {})
