"""The commands and options on pages exist, and no code decides by a command's name."""

from __future__ import annotations

import ast
import re

import pytest
from invoke.collection import Collection

import tasks
from rabbitry.cli.command import Command, own_and_passed_on, with_option_names
from rabbitry.doctor.entries import entries
from tests.support.repository import ROOT, files, for_each, nodes, python_files, text

PAGES = [path for path in files() if path.suffix == ".md" and path.parts[0] != "tests"]
PAGES += [path for path in files() if path.parts[:2] == ("examples", "team") and path.suffix != ".md"]
# The installed command has the name of the project, so only pages about it are searched for it.
INSTALLED = [path for path in PAGES if str(path).startswith(("examples/team/", "docs/", "troubleshooting/"))]
CALL = re.compile(r"\./inv (?=[a-z])([^`\n|&\"#;]*)")
INSTALLED_CALL = re.compile(r"(?<![\w/])rabbitry (?=[a-z])([^`\n|&\"#;]*)")
COLLECTION = Collection.from_module(tasks)
VERBS = {context.name: context for context in COLLECTION.to_contexts()}


def calls(page: str) -> list[str]:
    return CALL.findall(text(page)) + (INSTALLED_CALL.findall(text(page)) if page in INSTALLED else [])


@for_each(PAGES)
def test_its_commands_have_their_verbs_and_options(page: str) -> None:
    unknown = []
    for call in calls(page):
        typed = re.split(r" -- |   ", call)[0].replace("[", "").replace("]", "").split()
        if typed[0] == "help":
            name = typed[-1]
            if (
                name not in ("help", "SLUG", "WORD", *VERBS, *entries())
                and not (ROOT / "docs" / name).is_file()
            ):
                unknown.append(call)
            continue
        words = with_option_names(own_and_passed_on(typed)[0], COLLECTION)
        options = [re.split("[=.,:]", word)[0] for word in words if word.startswith("-")]
        known = VERBS.get(words[0].strip(".,:)"))
        unknown += [call] if not known or set(options) - {"--help", *known.flag_names()} else []
    assert unknown == []


def test_there_are_commands() -> None:
    assert len([call for page in PAGES for call in calls(page)]) > 200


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
