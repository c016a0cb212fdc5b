"""The repository as a set of files: what git would commit here, and the parts that tests talk about."""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import pytest
import yaml

from rabbitry.contributing.repository import all_files, git
from rabbitry.errors import StackError

ROOT = Path(__file__).resolve().parents[2]
NO_HISTORY = "this copy lacks the history of the releases, which a whole clone has"
BINARY = (".png", ".jpg")


@functools.cache
def files() -> tuple[Path, ...]:
    """List the files that are committed or would be, relative to the root; ignored ones are left out."""
    return tuple(map(Path, all_files(ROOT)))


def needs_history(commit: str) -> None:
    """Skip the running test in a copy whose history lacks this released commit."""
    try:
        git(ROOT, "cat-file", "-e", f"{commit}^{{commit}}")
    except StackError:
        pytest.skip(NO_HISTORY)


def python_files(*folders: str) -> list[Path]:
    """List the Python files below `folders`, relative to the root."""
    return [path for path in files() if path.suffix == ".py" and str(path).startswith(folders)]


def text(path: Path | str) -> str:
    """Return a file's text."""
    return (ROOT / path).read_text(encoding="utf-8")


@functools.cache
def syntax(path: Path) -> ast.Module:
    """Return a Python file's syntax tree, which all tests share."""
    return ast.parse(text(path))


@functools.cache
def nodes(path: Path) -> tuple[ast.AST, ...]:
    """Return all nodes of that tree."""
    return tuple(ast.walk(syntax(path)))


def for_each(cases: Iterable[Any], name: Callable[[Any], str] = str):
    """Make one test of a rule for many cases. It tries them all, and names each one that fails."""
    listed = list(cases)

    def as_one_test(rule):
        def test() -> None:
            assert listed, "the rule has no case"
            failures = []
            for case in listed:
                try:
                    rule(case)
                except Exception as error:
                    failures.append(f"{name(case)}: {type(error).__name__}: {error}")
            if failures:
                pytest.fail("\n".join(failures), pytrace=False)

        return test

    return as_one_test


def load(path: Path | str) -> Any:
    """Return a YAML file's document."""
    return yaml.load(text(path), getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def roles() -> list[str]:
    """Name the roles."""
    return sorted({path.parts[1] for path in files() if path.parts[0] == "roles"})


def options(role: str) -> dict[str, dict[str, Any]]:
    """Return the options of a role's argument spec, in its order."""
    found: dict[str, dict[str, Any]] = load(f"roles/{role}/meta/argument_specs.yml")["argument_specs"][
        "main"
    ]["options"]
    return found


def readme_lines() -> list[str]:
    """Return the three commands on README's first screen."""
    lines = re.findall(r"^\$ (\./inv \w+) +#", text("README.md"), re.M)
    assert lines == ["./inv up", "./inv smoke", "./inv test"]
    return lines


def readme_examples(role: str) -> list[str]:
    """Return the text of each block of YAML in a role's README."""
    return re.findall(r"^```yaml\n(.*?)^```", text(f"roles/{role}/README.md"), re.M | re.S)


def readme_results(role: str) -> dict[str, list[str]]:
    """Return the packages, files and services in a role's README. A bare file is beside the first."""
    rows = re.findall(r"^\| (packages|files|services) \|(.*?)\|", text(f"roles/{role}/README.md"), re.M)
    found = {kind: re.findall(r"`(.+?)`", cell) for kind, cell in rows}
    found["files"] = [str(Path(found["files"][0]).parent / name) for name in found["files"]]
    return found
