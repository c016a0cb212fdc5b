"""Calls a function of module_utils in another Python, in which serve.py runs."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ..messages.errors import HintedError, Unexpected
from . import pack, serve

# Without the caller's variables, directory and packages. Bytecode would belong to root, in the user's files.
ISOLATED = "-IBS"


class NoAnswer(HintedError):
    """The other Python ended without an answer; `log` is the end of what it printed."""


@dataclass(frozen=True)
class Call:
    """A call of a module_utils function in another Python process: module, function, keyword arguments.

    Both ways the values travel as JSON, by standard streams; a dataclass travels as its fields.
    """

    module: str
    function: str
    arguments: Mapping[str, Any]

    @classmethod
    def of(cls, function: Callable[..., Any], /, **arguments: Any) -> Call:
        return cls(pack.below_root(function.__module__), function.__name__, arguments)

    def request(self) -> str:
        """The call as JSON, which serve.py reads from its standard input."""
        return json.dumps(self, default=serve.as_data)

    def local(self) -> tuple[list[str], str]:
        """Return (command-line arguments, standard input) with which a Python of this machine runs this call
        from Rabbitry's files.
        """
        return [ISOLATED, *pack.local_arguments(serve)], self.request()

    def packed(self) -> tuple[list[str], str]:
        """Return (command-line arguments, standard input) with which a Python that lacks Rabbitry's code runs
        this call; the input carries that code.
        """
        words = [ISOLATED, "-c", pack.starter(), "-", pack.below_root(serve.__name__)]
        return words, f"{pack.package(serve.__name__, self.module)}\n{self.request()}"

    def result(self, output: str, errors: str) -> Any:
        """Parse the function's return value from the other Python's output. Raises the HintedError that the
        function raised, Unexpected for any other exception, or NoAnswer.
        """
        _, mark, line = output.rpartition(f"\n{serve.MARK}")
        try:
            answer = json.JSONDecoder().raw_decode(line if mark else "")[0]
        except ValueError:
            raise NoAnswer(
                f"`{self.module}.{self.function}` gave no answer", log=errors.splitlines()[-15:]
            ) from None
        if "unexpected" in answer:
            raise Unexpected(**answer["unexpected"])
        if "error" in answer:
            raise HintedError(**answer["error"])
        return answer["result"]
