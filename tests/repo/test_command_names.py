"""No code decides by a command's name."""

from __future__ import annotations

import ast

import pytest

import tasks
from rabbitry.cli.command import Command
from tests.support.repository import nodes, python_files

NAMES = {one.name for one in vars(tasks).values() if isinstance(one, Command)}
NAMES |= {name.replace("_", "-") for name in NAMES}
# {why these are no traits: {file: the words that it may compare or list}}.
ALLOWED = {
    "the grammar of one command's words": {"cli/words.py": "bench call explain"},
    "the layout of the help and of the manual": {
        "cli/help_text.py": "call certificates deploy describe dev doctor images init logs new nodes rebuild "
        "reset status up",
        "contributing/command_page.py": "smoke",
    },
    "a message about the command of another process, or about the typed line": {
        "stack/last_up.py": "up",
        "found/choice.py": "dev",
    },
    "the same word with another meaning": {
        "backup/redis_keys.py": "backup",
        "call/names.py": "schedule tasks",
        "contributing/molecule.py": "destroy",
        "smoke/smoke_checks.py": "call",
    },
}


def decided_by(node: ast.AST) -> set[str]:
    """The commands' names that a node compares something with, or of which it is a table."""
    if isinstance(node, ast.Compare | ast.MatchValue):
        sides = [node.left, *node.comparators] if isinstance(node, ast.Compare) else [node.value]
        return {name for side in sides for name in names_in(getattr(side, "elts", [side]))}
    if isinstance(node, ast.Call) and getattr(node.func, "attr", "") in ("startswith", "endswith"):
        return names_in(node.args)
    members = node.keys if isinstance(node, ast.Dict) else getattr(node, "elts", [])
    names = names_in(members)
    # A list with one such word is the command line of some program, and a dictionary has its options.
    is_table = len(names) > isinstance(node, ast.List | ast.Dict) and 2 * len(names) > len(members)
    return names if is_table else set()


def names_in(members) -> set[str]:
    return NAMES & {member.value for member in members if isinstance(member, ast.Constant)}


def test_nothing_decides_by_the_name_of_a_command():
    found = {
        f"{path.relative_to('rabbitry')}: {name}"
        for path in python_files("rabbitry/")
        # It reads the commands of the user's project.
        if path.parts[1] != "detect"
        for node in nodes(path)
        for name in decided_by(node)
    }
    allowed = {
        f"{path}: {name}" for files in ALLOWED.values() for path in files for name in files[path].split()
    }
    assert not found - allowed, "read a trait instead; see rabbitry/stack/traits.py"
    assert not allowed - found, "remove these from ALLOWED"


@pytest.mark.parametrize(
    ("code", "is_found"),
    [
        ("command.name == 'up'", True),
        ("'dead-letters' != verb", True),
        ("command not in (*OTHERS, 'restore')", True),
        ("name.startswith('deploy')", True),
        ("match name:\n case 'fix': pass", True),
        ("GUARDED = ('up',)", True),
        ("NEEDS = {'run': 1, 'smoke': 2}", True),
        ("STOPPING = ['down', 'destroy']", True),
        ("run(['docker', 'compose', 'up'])", False),
        ("marked(environment, 'up')", False),
        ("command.changes == 'releases'", False),
    ],
)
def test_what_counts_as_such_a_decision(code, is_found):
    assert any(map(decided_by, ast.walk(ast.parse(code)))) is is_found
