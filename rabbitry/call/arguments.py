"""A task's parameters, and its arguments from the words that a user has typed."""

from __future__ import annotations

import ast
import json
import math
import re
import shlex
import warnings
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from rabbitry.errors import Fault, StackError

KEYWORD = re.compile(r"([^\W\d]\w*)=(.*)", re.DOTALL)
# As Python prints them: constants, and what has single quotes or round brackets.
PYTHON = re.compile(r"(True|False|None)$|[\[({']")
POSITIONAL = ("POSITIONAL_ONLY", "POSITIONAL_OR_KEYWORD")
STARS = {"VAR_POSITIONAL": "*", "VAR_KEYWORD": "**"}
FROM_INPUT = "-"


@dataclass(frozen=True)
class Parameter:
    """A parameter of a task's function. `kind` is the name of an `inspect.Parameter` kind; `annotation` and
    `default` are texts, or "".
    """

    name: str
    kind: str = "POSITIONAL_OR_KEYWORD"
    annotation: str = ""
    default: str = ""
    is_text: bool = False

    def __str__(self) -> str:
        annotation = self.annotation and f": {self.annotation}"
        default = self.default and f"{' = ' if annotation else '='}{self.default}"
        return f"{STARS.get(self.kind, '')}{self.name}{annotation}{default}"


@dataclass(frozen=True)
class Task:
    name: str
    parameters: tuple[Parameter, ...] = ()

    @property
    def signature(self) -> str:
        """The task's parameters as Python writes them: `(x, y=1, *, loud: bool = False)`."""
        kinds = [parameter.kind for parameter in self.parameters]
        parts = [str(parameter) for parameter in self.parameters]
        if "KEYWORD_ONLY" in kinds and "VAR_POSITIONAL" not in kinds:
            parts.insert(kinds.index("KEYWORD_ONLY"), "*")
        if number := kinds.count("POSITIONAL_ONLY"):
            parts.insert(number, "/")
        return f"({', '.join(parts)})"

    def takes_text(self, where: int | str) -> bool:
        """Whether the argument at this place, or with this name, is meant to be a text."""
        if isinstance(where, int):
            own = [parameter for parameter in self.parameters if parameter.kind in POSITIONAL][where:]
        else:
            own = [parameter for parameter in self.parameters if parameter.name == where]
        rest = "VAR_POSITIONAL" if isinstance(where, int) else "VAR_KEYWORD"
        own += [parameter for parameter in self.parameters if parameter.kind == rest]
        return bool(own) and own[0].is_text


@dataclass(frozen=True)
class Arguments:
    args: list[object] = field(default_factory=list)
    kwargs: dict[str, object] = field(default_factory=dict)


def of(task: Task, words: Sequence[str], read_input: Callable[[], str]) -> Arguments:
    """Parse command-line words such as `2` or `name=Ada` into a task's arguments; the value `-` is read from
    standard input. Raises StackError with all faults.

    A fault names an argument by its place or name, since its value may be a secret.
    """
    found, faults, has_read = Arguments(), [], False
    usage = f"./inv call {shlex.quote(task.name)}"
    for word in words:
        keyword = KEYWORD.fullmatch(word)
        where, text = (keyword[1], keyword[2]) if keyword else (len(found.args), word)
        what = f"the argument `{where}`" if isinstance(where, str) else f"argument {where + 1}"
        if where in found.kwargs:
            faults.append(Fault(f"{what} is given twice", f"{usage} {where}=VALUE"))
        if text == FROM_INPUT and has_read:
            faults.append(Fault(f"{what} is the second `-`, and standard input has one value", f"{usage} -"))
        elif text == FROM_INPUT:
            text, has_read = re.sub(r"\r?\n\Z", "", read_input().removeprefix("\ufeff")), True
        try:
            one = value(text, is_text=task.takes_text(where))
        except ValueError as error:
            one = None
            faults.append(Fault(f"{what} begins as JSON, but is none: {error}", f"""{usage} '{{"a": 1}}'"""))
        if isinstance(where, str):
            found.kwargs[where] = one
        else:
            found.args.append(one)
    if faults:
        raise StackError.of(faults)
    return found


def value(text: str, *, is_text: bool = False) -> object:
    """Parse one argument of a task as JSON or as a Python literal, else return the text itself. Raises
    ValueError for a text that begins like JSON and is broken.

    Where a text is expected, only `null`, `None` and double quotes have a meaning.
    """
    if is_text and text not in ("null", "None") and not text.startswith('"'):
        return text
    try:
        return json.loads(text, parse_constant=_finite, parse_float=_finite)
    except (ValueError, RecursionError) as error:
        fault = error
    if PYTHON.match(text):
        try:
            with warnings.catch_warnings(action="ignore"):
                return json.loads(json.dumps(ast.literal_eval(text), allow_nan=False))
        except (ValueError, SyntaxError, TypeError, RecursionError, MemoryError):
            pass
    if re.match(r"""\{|\[\s*[\[{"']|\[[-\d.\s]+(,|$)""", text):
        raise ValueError(str(fault))
    return text


def _finite(text: str) -> float:
    """Parse a finite float; raises ValueError for `NaN`, `Infinity` and a checksum such as `12e3456`, so that
    these stay texts.
    """
    if not math.isfinite(number := float(text)):
        raise ValueError(f"`{text}` is no number")
    return number
