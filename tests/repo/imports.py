"""What the project's Python files import, and which of its own files that loads."""

from __future__ import annotations

import ast
import functools
from pathlib import Path

from tests.support.repository import python_files, syntax

COLLECTION = "ansible_collections.rabbitry.stack"


@functools.cache
def imports(path: Path, types: bool = True, functions: bool = True) -> frozenset[str]:
    """Return the full names of what a file imports, on request without what only types or functions need."""
    found = set()
    waiting: list[ast.AST] = [syntax(path)]
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            above = name_of(path.parents[node.level - 1] / "__init__.py") if node.level else ""
            module = ".".join(part for part in (above, node.module) if part)
            found |= {f"{module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.If) and not types and ast.unparse(node.test).endswith("TYPE_CHECKING"):
            waiting += node.orelse
        elif functions or not isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
            waiting += (child for child in ast.iter_child_nodes(node) if not isinstance(child, ast.expr))
    return frozenset(found)


def name_of(path: Path) -> str:
    """Return the name under which a file is imported."""
    name = ".".join(path.with_suffix("").parts).removesuffix(".__init__")
    return f"{COLLECTION}.{name}" if path.parts[0] == "plugins" else name


@functools.cache
def files_by_name() -> dict[str, Path]:
    return {name_of(path): path for path in python_files("")}


def loads(path: Path, functions: bool = True, types: bool = False) -> set[Path]:
    """Return the project's files that a file itself imports, or imports something from."""
    known = files_by_name()
    names = imports(path, types=types, functions=functions)
    found = {known.get(name) or known.get(name.rpartition(".")[0]) for name in names}
    return {one for one in found if one and one != path}


def loads_in_all(paths: list[Path]) -> list[Path]:
    """Return the files and all that they load at once, directly or by others; functions may load more."""
    found = set(paths)
    waiting = list(paths)
    while waiting:
        more = loads(waiting.pop(), functions=False) - found
        found |= more
        waiting += more
    return sorted(found)
