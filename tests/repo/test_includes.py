"""Every playbook and task file that is named is there: Ansible misses one only when it gets to it."""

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


def named(path: Path) -> Iterator[Path]:
    """The files that a file names, wherever they should be."""
    for entry in entries(load(path)):
        for word, named in entry.items():
            action = word.removeprefix("ansible.builtin.")
            if action == "import_playbook" and not named.startswith("rabbitry."):
                yield path.parent / named
            elif action in ("import_tasks", "include_tasks"):
                yield path.parent / (named if isinstance(named, str) else named["file"])
            elif action in ("import_role", "include_role"):
                for role in values(named["name"], entry):
                    for tasks in values(named.get("tasks_from", "main"), entry):
                        assert ROLE.match(role), f"{path}: {role}"
                        yield Path("roles") / ROLE.match(role)[1] / "tasks" / f"{tasks}.yml"


@pytest.mark.parametrize("folder", FOLDERS)
def test_what_a_file_names_is_there(folder: str) -> None:
    found = [(path, one) for path in FILES if path.parts[0] == folder for one in named(path)]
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
