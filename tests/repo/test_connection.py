"""Commands reach hosts by one connection, whatever its kind, and code travels as packed modules."""

from __future__ import annotations

import ast
import importlib
import inspect
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from rabbitry.hosts import ask
from tests.repo.imports import COLLECTION, imports
from tests.support.repository import python_files, text

VERBS = [
    path
    for path in python_files(
        *(f"rabbitry/{one}/" for one in ("commands", "backup", "doctor", "messages", "servers", "smoke"))
    )
    # It builds the images of containers, and works on no stack.
    if path != Path("rabbitry/commands/setup/images.py")
]
# What tells one kind from another, and what only the kinds use.
KIND = {"COMPOSE", "is_local", "supervisor"}
OF_KINDS = {
    "rabbitry.containers.docker",
    "rabbitry.ansible.ssh_access",
    "rabbitry.controller.sudo",
    "rabbitry.ansible.ssh_login",
    *(f"rabbitry.connections.{kind}" for kind in ("local", "ssh", "container")),
}


def questions(source: str) -> Iterator[int]:
    """The lines that ask for the kind of a connection."""
    for node in ast.walk(ast.parse(source)):
        if (
            isinstance(node, ast.Name | ast.Attribute)
            and getattr(node, "id", getattr(node, "attr", "")) in KIND
        ):
            yield node.lineno
        elif isinstance(node, ast.Compare):
            words = {one.value for one in ast.walk(node) if isinstance(one, ast.Constant)}
            if re.search(r"runs_on|\.connection\b", ast.unparse(node)) and words & {
                "compose",
                "hosts",
                "local",
                "ssh",
            }:
                yield node.lineno


@pytest.mark.parametrize(
    "source",
    [
        "if stack.runs_on == COMPOSE: pass",
        "if runs_on(environment) != 'compose': pass",
        "command = a if host.is_local else b",
        "if host.connection == 'ssh': pass",
        "if host.supervisor == 'launchd': pass",
    ],
)
def test_a_question_for_the_kind_is_found(source: str) -> None:
    assert list(questions(source))


def test_no_command_asks_which_kind_of_connection_it_has() -> None:
    found = [f"{path}:{line}" for path in VERBS for line in questions(text(path))]
    found += [f"{path} imports {name}" for path in VERBS for name in sorted(imports(path) & OF_KINDS)]
    assert not found, "\n".join(["use a method of the connection, or `stack.can`", *found])


def test_no_source_is_cut_out_of_a_file_to_be_sent() -> None:
    cutting = re.compile(r"getsource\(|Path\(\w+\.__file__\)\.read_text")
    # The programs for an application read the source of its tasks.
    paths = [path for path in python_files("rabbitry/", "plugins/") if path.parent.name != "in_application"]
    assert [path for path in paths if cutting.search(text(path))] == []


def named_calls() -> Iterator[tuple[str, str, list[str]]]:
    """(module, function, arguments) of each call that names its function by texts."""
    yield from ((*names, ["question"] * names[0].startswith("facts.")) for names in ask.COLLECTORS.values())
    for node in (node for path in python_files("rabbitry/") for node in ast.walk(ast.parse(text(path)))):
        match node:
            case ast.Call(ast.Name("Call"), [ast.Constant(module), ast.Constant(function), ast.Dict(keys)]):
                yield module, function, [key.value for key in keys if key]


@pytest.mark.parametrize(("module", "function", "arguments"), list(named_calls()))
def test_a_function_that_is_called_by_name_takes_its_arguments(
    module: str, function: str, arguments: list[str]
) -> None:
    found = getattr(importlib.import_module(f"{COLLECTION}.plugins.module_utils.{module}"), function)
    inspect.signature(found).bind(**dict.fromkeys(arguments))
