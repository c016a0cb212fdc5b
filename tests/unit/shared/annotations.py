"""Finds the types in a source that Python evaluates, which an older Python may not know."""

from __future__ import annotations

import ast
import builtins
import re
from collections.abc import Iterator

CLASS = re.compile(r"[A-Z]\w*[a-z]\w*")

POSTPONED = "from __future__ import annotations\n"


def evaluated(source: str) -> Iterator[ast.AST]:
    """Return what Python evaluates; annotations are not when they are postponed."""
    tree = ast.parse(source)
    for node in ast.walk(tree) if POSTPONED in source else ():
        for name in {"annotation", "returns"} & set(node._fields):
            setattr(node, name, None)
    return ast.walk(tree)


def is_type(node: ast.expr) -> bool:
    """Whether an expression is None or looks like a class: `int`, `pathlib.Path`, `Mapping[str, int]`."""
    if isinstance(node, ast.Subscript):
        return is_type(node.value)
    if isinstance(node, ast.Constant):
        return node.value is None
    name = getattr(node, "id", getattr(node, "attr", ""))
    return isinstance(getattr(builtins, name, None), type) or bool(CLASS.fullmatch(name))
