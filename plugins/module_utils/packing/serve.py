"""Calls the function that standard input names, and prints its result; call.py is the other end."""

from __future__ import annotations

import atexit
import dataclasses
import gc
import importlib
import json
import os
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ..messages.errors import HintedError, Unexpected

# Begins the line with the answer; a login or the function may print other lines.
MARK = "rabbitry-answer "
# The oldest Python in which all of module_utils runs.
PYTHON = (3, 11)


def as_data(value: Any) -> Any:
    """Convert a dataclass to a dict, or a path to a string, for `json.dumps(default=…)`."""
    if dataclasses.is_dataclass(value):
        return {one.name.removesuffix("_"): getattr(value, one.name) for one in dataclasses.fields(value)}
    return os.fspath(value)


def _arguments(target: Callable[..., Any], values: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the JSON `values` to keyword arguments for the function or dataclass `target`: a value whose
    parameter is annotated as a dataclass or a Path becomes one.
    """
    names, typed = vars(sys.modules[target.__module__]), dict(values)
    for name, value in values.items():
        kind: Any = names.get(target.__annotations__.get(name, ""))
        if isinstance(kind, type) and dataclasses.is_dataclass(kind):
            # One with nested parts reads its JSON itself.
            reads = getattr(kind, "from_data", None)
            typed[name] = reads(value) if reads else kind(**_arguments(kind, value))
        elif kind is Path:
            typed[name] = Path(value)
    return typed


def _function(module: str, name: str) -> Any:
    try:
        return getattr(importlib.import_module(f"..{module}", __package__), name)
    except (ImportError, SyntaxError, TypeError) as error:
        if sys.version_info[:2] >= PYTHON:
            raise
        has, needs = (".".join(map(str, version)) for version in (sys.version_info[:2], PYTHON))
        raise HintedError(f"Python {needs} is needed, and `{sys.executable}` is {has}", "./inv up") from error


def main() -> None:
    # A large manifest has many small objects, and no cycles.
    gc.set_threshold(50_000)
    atexit.register(gc.freeze)
    request = json.loads(sys.stdin.buffer.read())
    # What root writes must not depend on the umask of whoever logged in.
    os.umask(0o022)
    try:
        function = _function(request["module"], request["function"])
        answer = {"result": function(**_arguments(function, request["arguments"]))}
    except HintedError as error:
        answer = {"error": {"message": str(error), "hint": error.hint, "log": error.log}}
    except Exception as error:
        crash = Unexpected.of(error)
        answer = {"unexpected": {"message": crash.message, "log": crash.log}}
    print(f"\n{MARK}{json.dumps(answer, default=as_data)}", flush=True)


if __name__ == "__main__":
    main()
