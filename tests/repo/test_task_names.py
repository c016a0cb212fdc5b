"""The name of each task in playbooks/ is a verb with its object. Plays keep the names that `up` prints."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.repo.test_includes import FILES, entries
from tests.support.repository import load

VERBS = """
    Add Adjust Apply Ask Build Check Compare Compute Correct Declare Delete Describe Empty Enable Fetch Find
    Fit Forget Give Group Import Inspect Install Join Leave Make Mark Name Prepare Put Read Record Refuse
    Remember Remove Rename Replace Report Restart Restore Return Revive Run Save Say Select Set Share Start
    Stop Store Take Test Update Use Wait Write
"""
# After the first word, these show that it has no object, or that it is a noun.
NO_OBJECT = {"it", "its", "them", "their", "again", "on", "of"}


def has_verb_and_object(name: str) -> bool:
    verb, *rest = name.replace(",", "").split() or [""]
    rest = rest[1:] if rest[:1] in (["up"], ["over"], ["for"]) else rest
    is_vague = rest in (["everything"], ["all"], ["this"], ["that"])
    return verb in VERBS.split() and bool(rest) and rest[0] not in NO_OBJECT and not is_vague


def task_names(path: Path) -> list[str]:
    tasks = [entry for entry in entries(load(path)) if "hosts" not in entry]
    return [task.get("name", "") for task in tasks if "ansible.builtin.import_playbook" not in task]


def test_each_task_has_a_verb_and_an_object() -> None:
    named = [(path, name) for path in FILES if path.parts[0] == "playbooks" for name in task_names(path)]
    assert len(named) > 200
    wrong = [f"{path}: {name}" for path, name in named if not has_verb_and_object(name)]
    assert wrong == [], "begin with a verb of VERBS, or add yours, and name what it acts on"


@pytest.mark.parametrize(
    "name", ["Start Flower", "Wait for Redis", "Set Redis up", "Take over the passwords"]
)
def test_a_verb_with_its_object_passes(name: str) -> None:
    assert has_verb_and_object(name)


@pytest.mark.parametrize(
    "name",
    [
        *("", "Beat and Flower", "Nodes and queues of the cluster", "Record of the host", "Start", "Set up"),
        *("Write it to destroy.json", "Start everything", "Check again, with the new settings"),
    ],
)
def test_a_noun_or_a_verb_without_an_object_does_not(name: str) -> None:
    assert not has_verb_and_object(name)
