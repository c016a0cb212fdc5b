"""Reads in the project's source files how tasks are sent: to which queue, and with which countdown."""

from __future__ import annotations

import ast
import os
import re
import sys
import warnings
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import timedelta
from enum import Enum
from functools import lru_cache
from pathlib import Path
from typing import Any

# Methods that take options of `apply_async`; the first argument of those in BY_NAME may be a task's name.
BY_NAME = ("send_task", "signature", "subtask", "Signature")
SENDING = (*BY_NAME, "apply_async", "apply_async_on_commit", "set", "retry")
# Patterns that begin with a fixed text are searched many times faster than their union.
RELEVANT = [re.compile(rb"%s(?<!\w%s)\s*=" % (name, name)) for name in (b"queue", b"countdown", b"eta")]
RELEVANT += map(re.compile, (rb"send_task", rb"ignature\(", rb"@[\w.]*task\b"))
SKIPPED = re.compile(
    r"\..*|tests?|testing|test_.*|.*_tests?|conftest|docs?|examples?|migrations|node_modules"
)


@dataclass
class Calls:
    """What a project's source code shows about sending tasks: queues, countdowns, and tasks that workers
    lack. Files are named relative to the release.
    """

    queues: dict[str, tuple[str, str]] = field(default_factory=dict)
    """{queue that a task of this application is sent to: (that task or "", the file)}."""
    foreign: set[str] = field(default_factory=set)
    """Tasks that are sent by their name, and that the application does not have."""
    countdown: tuple[float, str] = (0, "")
    """The longest countdown in seconds, and its file."""
    not_imported: list[str] = field(default_factory=list)
    """Modules that define tasks, and that a worker does not import."""


class Source:
    """One parsed file; `imported` are the variables of its module, None if that was not imported."""

    def __init__(self, name: str, tree: ast.Module, imported: dict[str, Any] | None) -> None:
        self.name, self.imported, self.nodes = name, imported, list(ast.walk(tree))
        self.assigned = {
            target.id: node.value
            for node in tree.body
            if isinstance(node, ast.Assign)
            for target in node.targets
            if isinstance(target, ast.Name)
        }
        self.parameters = {node.arg for node in self.nodes if isinstance(node, ast.arg)}
        self.origins = {
            alias.asname or alias.name: (node.module, alias.name)
            for node in self.nodes
            if isinstance(node, ast.ImportFrom) and node.module
            for alias in node.names
        }

    def value(self, node: ast.expr) -> Any:
        """The value of a literal, a constant or their arithmetic; None if it only shows at run time."""
        with suppress(Exception):
            if isinstance(node, ast.Constant):
                return node.value
            if isinstance(node, ast.Name) and node.id not in self.parameters:
                return self._variable(node.id)
            if isinstance(node, ast.Attribute):
                return getattr(self.value(node.value), node.attr)
            if isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Add, ast.Mult)):
                left, right = self.value(node.left), self.value(node.right)
                return left + right if isinstance(node.op, ast.Add) else left * right
            if isinstance(node, ast.Call) and last_name(node.func) == "timedelta":
                options = {str(keyword.arg): self.value(keyword.value) for keyword in node.keywords}
                return timedelta(*map(self.value, node.args), **options)
        return None

    def _variable(self, name: str) -> Any:
        if self.imported is not None and name in self.imported:
            return self.imported[name]
        if name in self.assigned:
            return self.value(self.assigned[name])
        module, attribute = self.origins[name]
        return getattr(sys.modules[module], attribute)

    def texts(self, node: ast.expr) -> list[str]:
        """The task or queue names that an expression can evaluate to, from a string, an enum member or a
        Queue.
        """
        from kombu import Queue

        if isinstance(node, ast.IfExp):
            return self.texts(node.body) + self.texts(node.orelse)
        value = self.value(node)
        text = value.value if issubclass(type(value), Enum) else value
        text = text.name if issubclass(type(text), Queue) else text
        return [text] if type(text) is str and text else []

    def delay(self, option: ast.keyword) -> float:
        """The seconds of `countdown=60` or of `eta=now() + timedelta(minutes=1)`; otherwise 0."""
        node = option.value
        if option.arg == "eta" and isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add):
            ahead = self.value(node.right)
            return ahead.total_seconds() if isinstance(ahead, timedelta) else 0
        seconds = self.value(node) if option.arg == "countdown" else 0
        return seconds if isinstance(seconds, (int, float)) else 0

    def calls(self, methods: tuple[str, ...]) -> list[ast.Call]:
        return [node for node in self.nodes if isinstance(node, ast.Call) and last_name(node.func) in methods]

    def defined_tasks(self) -> set[str]:
        """The functions with a decorator such as `@app.task` or `@shared_task(…)`."""
        return {
            node.name
            for node in self.nodes
            if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))
            and any(is_task_decorator(decorator) for decorator in node.decorator_list)
        }


def last_name(node: ast.expr) -> str:
    """The last name of a dotted expression, such as `c` of `a.b.c`; "" for other expressions."""
    return node.attr if isinstance(node, ast.Attribute) else node.id if isinstance(node, ast.Name) else ""


def is_task_decorator(node: ast.expr) -> bool:
    """Whether a decorator is `@shared_task` or `@x.task`. A bare `@task` does not count: Invoke, Fabric,
    Locust and Django have one too.
    """
    named = node.func if isinstance(node, ast.Call) else node
    return last_name(named) == "shared_task" or (isinstance(named, ast.Attribute) and named.attr == "task")


def files(root: Path) -> Iterator[Path]:
    """The Python files below a folder, without tests and virtual environments."""
    for folder, folders, names in os.walk(root):
        folders[:] = sorted(
            subfolder
            for subfolder in folders
            if not SKIPPED.fullmatch(subfolder) and "pyvenv.cfg" not in names
        )
        paths = (Path(folder, name) for name in sorted(names) if name.endswith(".py"))
        yield from (path for path in paths if not SKIPPED.fullmatch(path.stem))


def project_files(app: Any) -> dict[str, Path]:
    """{name: path} of the release's Python files, or of the application's package where that is installed."""
    here = Path.cwd()
    found = {str(path)[len(f"{here}/") :]: path for path in files(here)} if here != here.parent else {}
    package = sys.modules.get(str(app.main).partition(".")[0])
    folders = map(Path, getattr(package, "__path__", ()))
    return found or {
        str(path.relative_to(folder.parent)): path for folder in folders for path in files(folder)
    }


@lru_cache
def sources(app: Any) -> list[Source]:
    """The project's files that define or send tasks."""
    variables = [
        getattr(module, "__dict__", {}) for module in sys.modules.copy().values() if type(module) is type(sys)
    ]
    with_file = [variable for variable in variables if isinstance(variable.get("__file__"), str)]
    found = []
    for name, path in project_files(app).items():
        with suppress(OSError, SyntaxError, ValueError), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            content = path.read_bytes()
            if any(pattern.search(content) for pattern in RELEVANT):
                same = (module for module in with_file if module["__file__"].endswith(name))
                imported = next((module for module in same if path.samefile(module["__file__"])), None)
                found.append(Source(name, ast.parse(content), imported))
    return found


def task_of_call(source: Source, call: ast.Call) -> tuple[str, str]:
    """Find which task a call sends: (task name, "") if the call names it, else ("", the variable's name)."""
    node: ast.expr = call
    while isinstance(node, ast.Call):
        given = [*node.args[:1], *(keyword.value for keyword in node.keywords if keyword.arg == "name")]
        if last_name(node.func) in BY_NAME and given and (names := source.texts(given[0])):
            return names[0], ""
        if not isinstance(node.func, ast.Attribute):
            break
        node = node.func.value
    return "", last_name(node)


@lru_cache
def read(app: Any) -> Calls:
    """Scan the source files of a finalized Celery application for how it sends tasks.

    A queue is left out if its task may be another application's: a worker here would take it and drop it.
    """
    found, parsed = Calls(), sources(app)
    own = {getattr(task, "__name__", name): name for name, task in app.tasks.items()}
    others = {name for source in parsed for name in source.defined_tasks()} - own.keys()
    for source in parsed:
        if source.imported is None and source.defined_tasks():
            found.not_imported.append(re.sub(r"^src/|(/__init__)?\.py$", "", source.name).replace("/", "."))
        foreign = {task_of_call(source, call)[0] for call in source.calls(BY_NAME)} - {"", *app.tasks}
        found.foreign.update(foreign)
        for call in source.calls(SENDING):
            name, variable = task_of_call(source, call)
            task = name or own.get(variable, "")
            is_unclear = bool(foreign) or variable in others or last_name(call.func) == "send_task"
            is_own = task in app.tasks if task else not is_unclear
            for option in call.keywords:
                found.countdown = max(found.countdown, (source.delay(option), source.name))
                for queue in source.texts(option.value) if option.arg == "queue" and is_own else ():
                    found.queues.setdefault(queue, (task, source.name))
    return found
