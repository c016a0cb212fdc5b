"""The habits that every file keeps: what it starts with, how long it is, what it never says."""

from __future__ import annotations

import ast
import functools
import re
import subprocess
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import IGNORED_DIRECTORIES

from tests.support.repository import ROOT, files, nodes, python_files, syntax, text

MOST_LINES = 400
MOST_FILES = 30
# `dict[str, Any]` and `Mapping[str, Any]` in the source, and the names for them.
MOST_OPEN_MAPPINGS, MOST_OPEN_ALIASES = 465, 29
# A file for each module: playbooks call a module by its file's name, which Ansible finds in the first folder.
BY_MODULE = (Path("plugins/modules"), Path("plugins/module_utils/arguments"))
# Each with the reason that a reader who wants one needs.
FORBIDDEN = {
    r"\|\| true\b": "a status that nobody sees",
    r"^\s*ignore_errors:": "a failure that nobody sees",
    r"\bskip_list\b": "lint exceptions belong beside the line, with their reason",
    r"\bTODO\b|\bFIXME\b": "unfinished work is written down elsewhere",
    r"\bpypi\.org|\bfiles\.pythonhosted\b|\bregistry-1\.|\bdocker\.io/": "a registry is the machine's choice",
}
THIS = Path("tests/repo/test_text.py")
NOT_PROSE = (".txt", ".lock", ".md")
CONDITION = re.compile(r"(.*\.)?(_?(is|has|with|uses|needs)_\w+|bool|any|all|startswith|endswith)")
# What a text or a list may be repeated by, besides numbers, constants and sums.
COUNT = re.compile(r"(len|min|max)\(.*|[A-Z_]+|count|times|timed|node\.level|.*_mark\.column")
OWN_TEXT = re.compile(r"(.*\.)?(message|hint|sentence)|.*\.fault|.*\['(message|hint|msg|fault|why)'\]")
SEARCHES = {"search", "match", "fullmatch", "findall", "finditer"}
TAKES_APART = {"startswith", "endswith", "split", "rsplit", "partition", "rpartition", "find", "index"}
# (file, expression) of what may read a message.
MAY_READ = {
    # Evidence that an earlier release has saved has only the words.
    ("celery_app.py", "NO_PYTHON in evidence.app.fault"),
    ("host.py", "NOT_RUNNING not in one['why']"),
    ("rabbitmq_node.py", "UNREADABLE not in sentence"),
    ("rabbitmq_start.py", "re.search(f'{COOKIE}` is {user}', sentence)"),
    ("rabbitmq_start.py", "OWNED_BY_ROOT.search(sentence)"),
    ("rabbitmq_start.py", "re.search(COOKIE, sentence)"),
    ("redis.py", "'Redis' in str(suspicion['message'])"),
    # Wording alone: a message names its host once.
    ("module.py", "place not in error.message"),
    ("connection.py", "self.host.name not in message"),
    # Messages of Celery and of PyYAML.
    ("queues.py", """'"task"' in message"""),
    ("queues.py", """'"headers"' in message"""),
    ("inventory_files.py", "'cannot start any token' in message"),
}


@functools.cache
def readable() -> list[Path]:
    return [path for path in files() if path != THIS and b"\0" not in (ROOT / path).read_bytes()[:2000]]


@pytest.mark.parametrize("pattern", FORBIDDEN)
def test_no_file_says(pattern: str) -> None:
    lines = [
        f"{path}:{number}: {line.strip()}"
        for path in readable()
        if path.suffix not in NOT_PROSE and re.search(pattern, text(path), re.M)
        for number, line in enumerate(text(path).splitlines(), 1)
        if re.search(pattern, line)
    ]
    assert lines == [], FORBIDDEN[pattern]


def test_python_files_start_with_one_sentence() -> None:
    # Ansible wants a module to start with its documentation: its short_description is that sentence.
    paths = [path for path in python_files("") if path.parts[:2] != ("plugins", "modules")]
    openings = {
        path: (ast.get_docstring(syntax(path)) or "").split("\n\n")[0] for path in paths if text(path)
    }
    assert [str(path) for path, opening in openings.items() if not opening.endswith((".", "!", "?"))] == []


def test_python_files_are_short() -> None:
    lengths = {path: len(text(path).splitlines()) for path in python_files("")}
    long = [f"{path}: {length} lines" for path, length in lengths.items() if length > MOST_LINES]
    assert not long, "\n".join([f"more than {MOST_LINES}: split the file by its subjects", *long])


def test_folders_have_few_python_files() -> None:
    counts = Counter(path.parent for path in python_files("") if path.parent not in BY_MODULE)
    full = [f"{folder}: {count} files" for folder, count in counts.items() if count > MOST_FILES]
    assert not full, "\n".join(
        [f"more than {MOST_FILES}: sort them into folders, each of one subject", *full]
    )


def test_open_mappings_do_not_grow() -> None:
    source = "".join(text(path) for path in python_files("rabbitry/", "plugins/", "roles/celery_app/files/"))
    advice = "mypy checks none of their keys: give our own data a dataclass or a TypedDict"
    assert len(re.findall(r"(dict|Mapping)\[str, Any\]", source)) <= MOST_OPEN_MAPPINGS, advice
    assert len(re.findall(r"^[A-Z]\w+ = .*\[str, Any\]", source, re.M)) <= MOST_OPEN_ALIASES, advice


def test_tests_do_not_sleep() -> None:
    # turns.py, saves.py and change.py are of benchmarks, which measure times.
    excepted = ("wait.py", "turns.py", "saves.py", "change.py", THIS.name)
    paths = [path for path in python_files("tests/") if path.name not in excepted]
    assert [str(path) for path in paths if re.search(r"\btime\.sleep\(", text(path))] == []


def test_no_test_depends_on_how_fast_the_machine_is() -> None:
    timed = re.compile(r"assert time\.\w+\(\) - \w+ <")
    assert [str(path) for path in python_files("tests/") if timed.search(text(path))] == []


def test_scripts_can_be_run() -> None:
    # A script of the user's, such as an inventory, may have any mode.
    own = [path for path in files() if path.parts[0] != "inventory"]
    scripts = [path for path in own if (ROOT / path).read_bytes()[:2] == b"#!"]
    plain = [str(path) for path in scripts if not (ROOT / path).stat().st_mode & 0o100]
    # What a role copies gets its mode on the host, and Ansible starts a module by its first line.
    assert [name for name in plain if not name.startswith(("roles/", "plugins/modules/"))] == []


def test_no_source_folder_has_a_name_that_is_left_out_of_copies() -> None:
    # Images and releases are made without them, and linters pass them over: `venv` is one.
    folders = {part for path in python_files("plugins/", "rabbitry/") for part in path.parts[:-1]}
    assert folders & IGNORED_DIRECTORIES == set()


def test_git_marks_the_files_that_say_they_are_generated(tmp_path: Path):
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    (tmp_path / ".gitattributes").write_text(text(".gitattributes"))
    names = [
        str(path) for path in files() if (ROOT / path).is_file() and path.suffix in (".md", ".py", ".yml")
    ]
    command = ["git", "check-attr", "--stdin", "linguist-generated"]
    answer = subprocess.run(
        command, cwd=tmp_path, input="\n".join(names), text=True, capture_output=True, check=True
    )
    marked = {line.removesuffix(": linguist-generated: set") for line in answer.stdout.splitlines()} & set(
        names
    )
    saying = {name for name in names if "Written by `./inv render`" in "".join(text(name).splitlines()[:3])}
    assert marked and marked == saying


def is_condition(node: ast.AST | None) -> bool:
    if isinstance(node, ast.Call):
        return is_condition(node.func)
    if isinstance(node, ast.UnaryOp):
        return isinstance(node.op, ast.Not) or is_condition(node.operand)
    if isinstance(node, ast.Name | ast.Attribute):
        return bool(CONDITION.fullmatch(ast.unparse(node)))
    return isinstance(node, ast.Compare)


def is_text(node: ast.AST) -> bool:
    return isinstance(node, ast.JoinedStr) or (
        isinstance(node, ast.Constant) and isinstance(node.value, str | bytes)
    )


def computes_with_condition(node: ast.AST) -> bool:
    match node:
        case ast.BinOp(left, ast.Mult(), right):
            is_sequence = is_text(left) or isinstance(left, ast.List | ast.Tuple | ast.ListComp)
            is_count = isinstance(right, ast.Constant | ast.BinOp) or COUNT.fullmatch(ast.unparse(right))
            return is_condition(left) or is_condition(right) or (is_sequence and not is_count)
        case ast.Subscript(slice=ast.Slice(lower, upper)):
            return is_condition(lower) or is_condition(upper)
        case ast.Subscript(slice=index):
            return is_condition(index) and ast.unparse(index) != "bool"
    return False


def is_own_text(node: ast.AST) -> bool:
    match node:
        case ast.Call(ast.Name("str"), [inner]) | ast.Call(ast.Attribute(inner, "lower" | "strip" | "split")):
            return is_own_text(inner)
    return bool(OWN_TEXT.fullmatch(ast.unparse(node)))


def reads_own_text(node: ast.AST) -> bool:
    match node:
        case ast.Compare(_, [ast.In() | ast.NotIn()], [searched]):
            return is_own_text(searched)
        case ast.Compare(ast.Attribute(_, "message" | "hint"), [ast.Eq() | ast.NotEq()]):
            return True
        case ast.Call(ast.Attribute(_, method), arguments) if method in SEARCHES:
            return any(map(is_own_text, arguments))
        case ast.Call(ast.Attribute(_, "partition"), [ast.Constant("\nhint: ")]):
            return False  # a separator, not a word
        case ast.Call(ast.Attribute(value, method), [_, *_]) if method in TAKES_APART:
            return is_own_text(value)
    return False


def places(rule: Callable[[ast.AST], bool]) -> list[tuple[str, str]]:
    paths = python_files("rabbitry/", "plugins/", "roles/celery_app/files/")
    return [(path.name, ast.unparse(node)) for path in paths for node in nodes(path) if rule(node)]


def test_nothing_is_multiplied_or_sliced_by_a_condition() -> None:
    assert places(computes_with_condition) == [], "write `… if … else …`; phrases.counted makes plurals"


def test_nothing_is_decided_by_the_text_of_a_message() -> None:
    assert sorted(places(reads_own_text)) == sorted(MAY_READ), "give the fault a `kind`, or the error a class"


@pytest.mark.parametrize(
    "code",
    ["'s' * (n != 1)", "[a] * app.tls", "name * is_shown", "bool(a) * b", "row[not a :]", "pair[n > 1]"],
)
def test_a_hidden_condition_is_found(code: str) -> None:
    assert computes_with_condition(ast.parse(code, mode="eval").body)


@pytest.mark.parametrize(
    "code",
    [
        "'a' in error.message",
        "A.match(fault.hint)",
        "note.hint != 'a'",
        "a['msg'].startswith('b')",
        "host in fault.message.split()",
    ],
)
def test_a_decision_by_text_is_found(code: str) -> None:
    assert reads_own_text(ast.parse(code, mode="eval").body)
