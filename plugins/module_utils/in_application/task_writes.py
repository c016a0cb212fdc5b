"""Reads in the source of an application's tasks which paths they write to."""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import PurePath
from typing import Any

from . import calls
from .calls import Source, last_name
from .writes import RELEASE, in_release, real_path

# Stands for the part of a path that only shows at run time.
UNKNOWN = "\0"
# Functions and methods that write to the path in their first argument, in their second, and in their object.
TO_FIRST = re.compile(r"save(?:fig|txt|z)?|to_(?:csv|excel|json|parquet|pickle)|imwrite|FileHandler")
TO_SECOND = ("copyfile", "copy2", "urlretrieve")
TO_OBJECT = ("write_text", "write_bytes", "touch")
MAKES_FOLDER = ("mkdir", "makedirs")
JOINS_OBJECT = ("joinpath", "resolve", "absolute")
JOINS = (*JOINS_OBJECT, "join", "abspath", "realpath", "Path", "PurePath", "str")
WRITING_MODE = re.compile(r"[bt]?(?:[wax]|r[bt]?\+)[bt+]*")


class Function:
    """The body of one function, in which a variable that is assigned once has a known value."""

    def __init__(self, source: Source, node: ast.AST) -> None:
        self.source, self.nodes = source, list(ast.walk(node))
        self.calls = [one for one in self.nodes if isinstance(one, ast.Call)]
        names = [one for one in self.nodes if isinstance(one, ast.Name) and isinstance(one.ctx, ast.Store)]
        self.stored = [name.id for name in names] + [
            one.arg for one in self.nodes if isinstance(one, ast.arg)
        ]
        self.assigned = {
            target.id: one.value
            for one in self.nodes
            if isinstance(one, ast.Assign)
            for target in one.targets
            if isinstance(target, ast.Name) and self.stored.count(target.id) == 1
        }

    def text(self, node: ast.expr, depth: int = 0) -> str:
        """The path that an expression gives, with UNKNOWN for the parts that vary."""
        parts: list[ast.expr] = []
        if isinstance(node, ast.Name) and node.id in self.stored:
            is_known = node.id in self.assigned and depth < len(self.assigned)
            return self.text(self.assigned[node.id], depth + 1) if is_known else UNKNOWN
        if isinstance(node, ast.FormattedValue):
            return self.text(node.value, depth)
        if isinstance(node, ast.JoinedStr):
            return "".join(self.text(part, depth) for part in node.values)
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add):
            return self.text(node.left, depth) + self.text(node.right, depth)
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Mod):
            return self.text(node.left, depth).replace("%", UNKNOWN)
        if isinstance(node, ast.Call) and last_name(node.func) in ("getcwd", "cwd"):
            return "."
        if isinstance(node, ast.Call) and last_name(node.func) == "dirname" and node.args:
            return self._parent(node.args[0], depth)
        if isinstance(node, ast.Attribute) and node.attr == "parent":
            return self._parent(node.value, depth)
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Div):
            parts = [node.left, node.right]
        elif isinstance(node, ast.Call) and last_name(node.func) in JOINS:
            parts = [*_object(node), *node.args] if last_name(node.func) in JOINS_OBJECT else node.args
        if parts:
            return os.path.join(*(self.text(part, depth) for part in parts))  # noqa: PTH118
        value = self.source.value(node)
        return str(value) if issubclass(type(value), (str, PurePath)) else UNKNOWN

    def _parent(self, node: ast.expr, depth: int) -> str:
        path = self.text(node, depth)
        return UNKNOWN if UNKNOWN in path else str(PurePath(real_path(path)).parent)

    def written(self) -> Iterator[str]:
        """The paths that the function writes to; that of a folder ends with a slash."""
        for call in self.calls:
            name, own = last_name(call.func), _object(call)
            modes = [*call.args[:2], *(option.value for option in call.keywords if option.arg == "mode")]
            if name == "open" and any(WRITING_MODE.fullmatch(self.text(mode)) for mode in modes):
                is_method = bool(own) and (
                    len(call.args) < 1 or WRITING_MODE.fullmatch(self.text(call.args[0]))
                )
                yield from map(self.text, own if is_method else ([] if own else call.args[:1]))
            elif name in MAKES_FOLDER:
                yield from (f"{self.text(path)}/" for path in call.args[:1] or own)
            elif name in TO_OBJECT:
                yield from map(self.text, own)
            elif name in TO_SECOND:
                yield from map(self.text, call.args[1:2])
            # A storage's `save` has the content as its second argument, and its own root.
            elif TO_FIRST.fullmatch(name) and (name != "save" or len(call.args) == 1):
                yield from map(self.text, call.args[:1])


def _object(call: ast.Call) -> list[ast.expr]:
    return [call.func.value] if isinstance(call.func, ast.Attribute) else []


def written_folders(app: Any) -> dict[str, str]:
    """{folder of the release, "." for its top: a task that writes there}."""
    found: dict[str, str] = {}
    # Source that this cannot read must not stop a release.
    with suppress(Exception):
        for task, folder in _task_writes(app):
            for name in ["."] if real_path(folder) == RELEASE else in_release([folder]):
                found.setdefault(name, task)
    return found


def _task_writes(app: Any) -> Iterator[tuple[str, str]]:
    """Yield (a task and its file in words, a folder that the task writes to). Functions of the same
    file that the task calls count too.
    """
    for source in (source for source in calls.sources(app) if source.imported is not None):
        functions = {node.name: node for node in source.nodes if isinstance(node, ast.FunctionDef)}
        for task in sorted(source.defined_tasks() & functions.keys()):
            reached = [task]
            for name in reached:
                function = Function(source, functions[name])
                called = {call.func.id for call in function.calls if isinstance(call.func, ast.Name)}
                reached += sorted(called & functions.keys() - {*reached})
                # After a change of the working folder a relative path is another one.
                if any(last_name(call.func) == "chdir" for call in function.calls):
                    break
                for path in function.written():
                    known = path.partition(UNKNOWN)[0]
                    if known:
                        folder = known.rpartition("/")[0]
                        yield f"`{task}` in {source.name}", folder or ("/" if path[0] == "/" else ".")
