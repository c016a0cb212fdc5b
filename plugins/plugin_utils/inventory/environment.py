"""Environment variables of applications, as written in the inventory, not as YAML's numbers or booleans."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.services import environment_file as file_format
from ..fault import Fault
from ..schema.value_types import Environment
from ..schema.written import spellings, written
from .variables import VARIABLE


def environment_texts(environment: Environment | None) -> dict[str, Any]:
    """Return the variables with their texts as written in the inventory: `0042`, `1.10`, `no`; null is "".

    Computed values become text by Python's `str`. Lists and mappings stay.
    """
    return {name: _text(name, value) for name, value in (environment or {}).items()}


def environment_file(variables: Environment) -> str:
    """Return the text of an environment file; its values are those written in the inventory."""
    for name, value in variables.items():
        if fault := _ambiguous_spelling_fault(name, value):
            raise ValueError(f"{fault.message}; hint: {fault.hint}")
    return file_format.environment_file(environment_texts(variables))


def _text(name: str, value: Any) -> Any:
    if value is None:
        return ""
    if isinstance(value, str | list | tuple | Mapping):
        return value
    return written(value, name) or str(value)


def _ambiguous_spelling_fault(name: str, value: Any) -> Fault | None:
    """Return a fault if the inventory spells a variable's value in several ways that YAML reads alike, such
    as `0042` and `34`; else None.
    """
    if value is None or isinstance(value, list | tuple | Mapping) or len(spellings(value, name)) < 2:
        return None
    message = f"`{name}` is written in several ways that YAML reads as the same value, and only one can count"
    return Fault(message, f'write each `{name}: "…"`, in quotes')


def check_environment(environment: Environment, variable: str) -> Iterator[Fault]:
    """Faults for names and values that an environment file cannot hold; `variable` names them in messages."""
    for name, value in environment.items():
        if not isinstance(name, str):
            message = f"YAML reads a name in `{variable}` as `{name}`, not as a string"
            yield Fault(message, 'write the name in quotes, as in `"NO": …`')
        elif not VARIABLE.fullmatch(name):
            yield Fault(
                f"`{name}` in `{variable}` is not a valid name of an environment variable",
                "use letters, digits and `_`, and do not begin with a digit",
            )
        if isinstance(value, list | tuple | Mapping):
            kind = "mapping" if isinstance(value, Mapping) else "list"
            message = f"the value of `{name}` in `{variable}` is a {kind}, but must be a string"
            yield Fault(message, f"write `{name}: '…'`, in quotes")
        elif "\0" in str(value):
            message = (
                f"the value of `{name}` in `{variable}` contains a NUL byte, which environment variables "
                "cannot hold"
            )
            yield Fault(message, f"take `\\0` out of `{name}`")
        elif fault := _ambiguous_spelling_fault(name, value):
            yield fault
