"""Every playbook and task file that is named is there, and each task of playbooks/ says what it does.

Ansible misses a file only when it gets to it. Plays keep the names that `up` prints.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support import repository
from tests.support.repository import ROOT, load, python_files, text

FOLDERS = ("playbooks", "roles", "troubleshooting")
FILES = [path for path in repository.files() if path.suffix == ".yml" and path.parts[0] in FOLDERS]
ROLE = re.compile(r"rabbitry\.stack\.(\w+)$")
VARIABLE = re.compile(r"{{ (\w+) }}")
VERBS = """
    Add Adjust Apply Ask Build Check Compare Compute Correct Declare Delete Describe Empty Enable Fetch Find
    Fit Forget Give Group Import Inspect Install Join Leave Make Mark Name Prepare Put Read Record Refuse
    Remember Remove Rename Replace Report Restart Restore Return Revive Run Save Say Select Set Share Start
    Stop Store Take Test Update Use Wait Write
"""
# After the first word, these show that it has no object, or that it is a noun.
NO_OBJECT = {"it", "its", "them", "their", "again", "on", "of"}


def entries(content: Any) -> Iterator[dict[str, Any]]:
    """Every play, block and task of a file."""
    if isinstance(content, list):
        for one in content:
            yield from entries(one)
    elif isinstance(content, dict):
        yield content
        for part in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from entries(content.get(part))


def values(value: str, task: dict[str, Any]) -> list[str]:
    """What a text with the variable of a task's loop becomes in each round."""
    name = VARIABLE.search(value)
    if name is None:
        return [value]
    control = task.get("loop_control", {})
    assert control.get("loop_var", "item") == name[1] and isinstance(task.get("loop"), list), value
    return [value.replace(name[0], one) for one in task["loop"]]


def named_by(path: Path, entry: dict[str, Any]) -> Iterator[Path]:
    """The files that a play or a task of a file names, wherever they should be."""
    for word, named in entry.items():
        action = word.removeprefix("ansible.builtin.")
        if action == "import_playbook" and not named.startswith("rabbitry."):
            yield path.parent / named
        elif action in ("import_tasks", "include_tasks"):
            file = named if isinstance(named, str) else named["file"]
            yield from (path.parent / one for one in re.findall(r"'(\S+\.yml)'", file) or [file])
        elif action in ("import_role", "include_role"):
            for role in values(named["name"], entry):
                for tasks in values(named.get("tasks_from", "main"), entry):
                    assert ROLE.match(role), f"{path}: {role}"
                    yield Path("roles") / ROLE.match(role)[1] / "tasks" / f"{tasks}.yml"


@pytest.mark.parametrize("folder", FOLDERS)
def test_what_a_file_names_is_there(folder: str) -> None:
    tasks = [(path, task) for path in FILES if path.parts[0] == folder for task in entries(load(path))]
    found = [(path, one) for path, task in tasks for one in named_by(path, task)]
    assert found
    assert [f"{path} names {one}" for path, one in found if not (ROOT / one).is_file()] == []


def test_what_commands_play_is_there() -> None:
    sources = "\n".join(text(path) for path in python_files("rabbitry/"))
    played = set(re.findall(r'playbooks\.run\(\s*"(\w+)"|^PLAYBOOK = "(\w+)"', sources, re.M))
    names = {next(filter(None, found)) for found in played}
    assert {"site", "beat_history", "logins"} <= names
    assert [name for name in sorted(names) if not (ROOT / f"playbooks/{name}.yml").is_file()] == []


def test_plays_take_none_but_the_hosts_of_the_stack() -> None:
    # Plays make groups of these that begin like the last two; an expression is a host that a command names.
    ours = re.compile(
        r"[&!]?(brokers|backends|workers|scheduler|dashboard|rabbitry_\w+|redis_\w+)(\[0\])?|{{.+}}"
    )
    plays = [
        (path, play)
        for path in FILES
        if path.parts[0] == "playbooks" or path.name == "fix.yml"
        for play in load(path) or ()
        if "hosts" in play
    ]
    assert (
        plays
        and [
            f"{path}: {play['hosts']}"
            for path, play in plays
            if not all(map(ours.fullmatch, re.sub(r"{{ '(.*)' \|.*", r"\1", play["hosts"]).split(":")))
        ]
        == []
    )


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


@pytest.mark.parametrize("role", ["rabbitmq", "redis"])
def test_the_common_installation_finds_a_server_s_packages_and_masked_units(role):
    """It selects them by the ends of their names, and a package whose unit is not masked starts it."""
    tasks = (ROOT / "playbooks/tasks/fetch_packages.yml").read_text(encoding="utf-8")
    patterns = re.findall(r"selectattr\('key', 'search', '(.+?)'\)", tasks)
    names = load(ROOT / f"roles/{role}/vars/Debian.yml")
    assert [sum(bool(re.search(pattern, name)) for name in names) for pattern in patterns] == [1, 1]


def task_files(role: str) -> list[Path]:
    return [path for path in FILES if path.parts[:3] == ("roles", role, "tasks")]


def listed_arguments(path: Path) -> dict[str, bool]:
    """The arguments at the top of a task file, and whether each may be left out."""
    found = re.findall(r"^#   (\w+)( \(optional\))?: ", text(path), re.M)
    return {name: bool(optional) for name, optional in found}


@pytest.mark.parametrize("path", task_files("celery_app"), ids=lambda path: path.stem)
def test_a_task_file_reads_the_arguments_that_it_lists_and_no_others(path: Path) -> None:
    read = set(re.findall(r"celery_app_(\w+)_arguments\.(\w+)", text(path)))
    assert read == {(path.stem, name) for name in listed_arguments(path)}


def test_each_caller_gives_the_arguments_that_a_task_file_lists() -> None:
    """Ansible would take a misspelt optional argument for one that was left out."""
    wrong, calls = [], 0
    for path in FILES:
        for task in entries(load(path)):
            for called in set(named_by(path, task)) & set(task_files("celery_app")):
                listed, calls = listed_arguments(called), calls + 1
                given = set(task.get("vars", {}).get(f"celery_app_{called.stem}_arguments", ()))
                if not {name for name, optional in listed.items() if not optional} <= given <= set(listed):
                    wrong.append(f"{path} gives {called.name} {sorted(given)}")
    assert calls and wrong == []


def test_no_playbook_sets_a_private_variable_of_celery_app() -> None:
    paths = [path for path in FILES if path.parts[0] != "roles"]
    assert [path for path in paths if re.search(r"__celery_app_\w+:", text(path))] == []
