"""No playbook skips the step that asks whose stack a host has, and plain Ansible finds nothing to warn of."""

from __future__ import annotations

import re
from os.path import normpath
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import ROLES
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import GROUPS

from tests.support.repository import ROOT, files, load, text
from tests.unit.shared.playbooks.unguarded import LOGIN_TEST, UNGUARDED

GUARD = Path("playbooks/tasks/guard.yml")
YAML = [path for path in files() if path.suffix == ".yml" and path.parts[0] == "playbooks"]
PLAYS = [play for path in YAML if path.parent.name != "tasks" for play in load(path) if "hosts" in play]


def first_tasks(path: Path) -> Path:
    """The file that has the tasks with which a playbook begins, under no condition."""
    first = load(path)[0]
    first = first.get("tasks", [first])[0]
    imported = first.get("ansible.builtin.import_playbook") or first.get("ansible.builtin.import_tasks")
    return first_tasks(Path(normpath(path.parent / imported))) if imported and "when" not in first else path


@pytest.mark.parametrize(
    "path", [path for path in YAML if path.parent == Path("playbooks") and path not in UNGUARDED], ids=str
)
def test_a_playbook_begins_with_the_guard(path: Path) -> None:
    assert first_tasks(path) == GUARD, "begin it with `ansible.builtin.import_playbook: steps/guard.yml`"


def test_the_folders_page_names_each_playbook_once() -> None:
    rows = [line.split("|")[1] for line in text("playbooks/README.md").splitlines() if line.startswith("| ")]
    named = re.findall(r"(\w+\.yml)", " ".join(rows))
    assert sorted(named) == sorted(path.name for path in YAML if path.parent == Path("playbooks"))


def test_the_login_test_does_nothing_else() -> None:
    (play,) = load(LOGIN_TEST)
    actions = [word for task in play["tasks"] for word in task if "." in word]
    assert actions == ["rabbitry.stack.access", "rabbitry.stack.document", "ansible.builtin.set_stats"]


def test_plays_name_no_group_that_an_inventory_lacks() -> None:
    patterns = [play["hosts"] for play in PLAYS if "{{" not in play["hosts"]]
    named = {name for pattern in patterns for name in re.findall(r"[a-z_]+", pattern)}
    assert named <= set(GROUPS), "pass the pattern through the filter `known_groups`"


def test_each_group_of_a_play_is_filled_somewhere() -> None:
    patterns = [play["hosts"].split("'")[1] for play in PLAYS if "known_groups" in play["hosts"]]
    named = {name for pattern in patterns for name in re.findall(r"[a-z_]+", pattern)}
    fillers = [*YAML, "plugins/plugin_utils/work_groups.py", "roles/redis/tasks/find_master.yml"]
    lines = [line for path in fillers for line in text(path).splitlines() if "hosts:" not in line]
    filled = {*GROUPS, *(f"rabbitry_{role}" for role in ROLES), *re.findall(r"\w+", " ".join(lines))}
    assert "rabbitry_stale" in named and named <= filled


def test_no_play_gathers_facts_unasked() -> None:
    problems = [path for path in files() if path.parts[0] == "troubleshooting" and path.suffix == ".yml"]
    plays = [*PLAYS, *(play for path in problems for play in load(path) if "hosts" in play)]
    assert [play["name"] for play in plays if "gather_facts" not in play] == []


def test_up_names_no_inner_step() -> None:
    plays = [
        play
        for name in (
            "site",
            "steps/prepare",
            "steps/lock",
            "steps/unlock",
            "steps/wait_and_replace",
            "deploy",
        )
        for play in load(Path(f"playbooks/{name}.yml"))
    ]
    printed = {
        play["name"] for play in plays if "hosts" in play and "rabbitry_inner" not in play.get("vars", {})
    }
    assert {"Packages", "Workers", "Start"} <= printed
    assert [name for name in printed if re.search("ock|Prepare|Finish|description", name)] == []


def test_no_loop_takes_the_name_of_a_variable_of_the_inventory() -> None:
    taken = {name for path in (ROOT / "inventory/group_vars/all").glob("*.yml") for name in load(path) or ()}
    loops = {(str(path), name) for path in YAML for name in re.findall(r"loop_var: (\w+)", text(path))}
    assert loops and [loop for loop in sorted(loops) if loop[1] in taken] == []
