"""Finds YAML that nests or multiplies beyond what can be loaded, without loading it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import yaml

DEEPEST = 50
TOO_DEEP = f"values are nested more than {DEEPEST} deep"
# How many values all aliases of a file may add. A text counts as one more for each hundred characters.
MOST_REPEATED, CHARACTERS = 1_000_000, 100


@dataclass
class _Value:
    """The size of a YAML value with its aliases expanded: how many values it contains, and how deep."""

    anchor: str | None
    size: int = 1
    levels: int = 0


def first_excess(text: str, loader: Any) -> tuple[int, int, str] | None:
    """Find the first place where YAML nests too deep or its aliases expand too much; returns line, column and
    a message. None if there is no such place, or the text is not valid YAML.
    """
    unclosed: list[_Value] = [_Value(None)]
    anchors: dict[str | None, _Value] = {}
    repeated = 0
    try:
        for event in yaml.parse(text, Loader=loader):
            value, why = None, ""
            if isinstance(event, yaml.CollectionStartEvent):
                unclosed.append(_Value(event.anchor, levels=1))
            elif isinstance(event, yaml.CollectionEndEvent):
                value = unclosed.pop()
            elif isinstance(event, yaml.ScalarEvent):
                value = _Value(event.anchor, 1 + len(event.value) // CHARACTERS)
            elif isinstance(event, yaml.AliasEvent):
                value = anchors.get(event.anchor, _Value(None))
                repeated += value.size
                if any(value.anchor == event.anchor for value in unclosed):
                    why = f"the alias `*{event.anchor}` refers to itself"
            if value:
                anchors[value.anchor] = value
                unclosed[-1].size += value.size
                unclosed[-1].levels = max(unclosed[-1].levels, value.levels + 1)
            if len(unclosed) - 1 + (value.levels if value else 0) > DEEPEST:
                why = TOO_DEEP
            if repeated > MOST_REPEATED:
                why = f"aliases add more than {MOST_REPEATED:,} values to the file"
            if why:
                mark: Any = event.start_mark
                return mark.line + 1, mark.column + 1, why
    except yaml.YAMLError as error:
        # Newer versions of PyYAML have a limit of their own, which they reach while they read ahead.
        if "nesting depth" in str(error) and (mark := getattr(error, "problem_mark", None)):
            return mark.line + 1, mark.column + 1, TOO_DEEP
    return None
