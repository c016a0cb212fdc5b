"""Finds the places in the source that delete something, or move it over something else."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

# Of files, of accounts and packages, and of what servers hold.
CALLS = {
    *("unlink", "rmdir", "rmtree", "removedirs", "rename", "renames", "purge"),
    *("delete", "flushdb", "flushall", "queue_delete", "queue_purge", "exchange_delete", "hdel", "xdel"),
}
QUALIFIED = {"os.remove", "os.replace", "shutil.move", "accounts.remove"}
# As an argument of a program, a command of Redis, or a method of HTTP.
WORDS = {
    *("rm", "rmdir", "mv", "userdel", "groupdel", "purge", "autoremove", "uninstall", "dropdb"),
    *("DEL", "UNLINK", "FLUSHDB", "FLUSHALL", "DELUSER", "DELETE"),
    *("delete_user", "delete_vhost", "delete_queue", "purge_queue", "force_reset"),
}
TASKS = re.compile(
    r"(?m)^[^#\n]*(?:state: *[\"']?absent|\b(?:rm|mv)[ ,]|(?i:\bflush(?:db|all)\b)|\bDELUSER\b|\bDEL\b"
    r"|\b(?:userdel|groupdel|delete_(?:user|vhost|queue)|purge_queue|force_reset)\b|method: *DELETE)"
)


def in_python(source: str) -> set[str]:
    """The names of the functions that delete; `<module>` for code outside of functions."""
    return set(_below(ast.parse(source), "<module>"))


def _below(node: ast.AST, function: str) -> Iterator[str]:
    for child in ast.iter_child_nodes(node):
        is_function = isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef) and function == "<module>"
        if _deletes(child):
            yield function
        yield from _below(child, child.name if is_function else function)  # type: ignore[attr-defined]


def _deletes(node: ast.AST) -> bool:
    if isinstance(node, ast.Attribute):  # also without a call, as a callback
        owner = getattr(node.value, "id", "")
        is_gate = "gate" in (owner, getattr(node.value, "attr", ""))
        return not is_gate and (node.attr in CALLS or f"{owner}.{node.attr}" in QUALIFIED)
    if isinstance(node, ast.ImportFrom):
        return node.module in ("os", "shutil") and any(
            name.name in CALLS or f"{node.module}.{name.name}" in QUALIFIED for name in node.names
        )
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "replace":
        return len(node.args) == 1 and not node.keywords  # of a path: a text's takes two
    if isinstance(node, ast.Call | ast.List):
        words = node.args if isinstance(node, ast.Call) else node.elts
        choices = [
            one
            for word in words
            for one in ((word.body, word.orelse) if isinstance(word, ast.IfExp) else [word])
        ]
        return any(isinstance(word, ast.Constant) and word.value in WORDS for word in choices)
    return False
