"""What `ansible-doc -t filter` prints: it reads a file for each filter, made here from the function."""

from __future__ import annotations

import importlib
import inspect
import sys
import textwrap
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml

FOLDER = "plugins/filter"
MODULE = "ansible_collections.rabbitry.stack.plugins.filter.stack"


def pages(root: Path) -> dict[Path, str]:
    """Return the `ansible-doc` file of every filter of the collection, as {path: text}."""
    sys.path.append(str(root / ".ansible/collections"))
    filters = importlib.import_module(MODULE).FILTERS
    return {root / FOLDER / f"{name}.yml": page(name, function) for name, function in filters.items()}


def page(name: str, function: Callable[..., Any]) -> str:
    """The documentation of one filter: the function's docstring, and how it is called."""
    text = inspect.getdoc(function) or ""
    opening = " ".join(text.partition("\n\n")[0].split())
    document = {
        "DOCUMENTATION": {
            "name": name,
            "author": "The Rabbitry contributors",
            "short_description": opening.removesuffix("."),
            "description": text,
        },
        "EXAMPLES": _call(name, function),
    }
    return "# Written by `./inv render` from the function.\n" + yaml.dump(
        document, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=110
    )


def _call(name: str, function: Callable[..., Any]) -> str:
    """Return an example call of a filter in Jinja, with all arguments; optional ones have their defaults."""
    first, *others = inspect.signature(function).parameters.values()
    given = [
        parameter.name if parameter.default is parameter.empty else f"{parameter.name}={parameter.default!r}"
        for parameter in others
    ]
    call = f"({', '.join(given)})" if given else ""
    text = f"{{{{ {first.name} | rabbitry.stack.{name}{call} }}}}"
    return textwrap.fill(text, 100, subsequent_indent="    ", break_long_words=False) + "\n"


class _Dumper(yaml.SafeDumper):
    """A YAML dumper that writes strings of several lines as literal blocks (`|`)."""


_Dumper.add_representer(
    str,
    lambda dumper, text: dumper.represent_scalar(
        "tag:yaml.org,2002:str", text, style="|" if "\n" in text else None
    ),
)
