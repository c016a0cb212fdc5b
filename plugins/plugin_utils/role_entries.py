"""Resolves the keys `when` and `template`, with which a role describes files and services as plain YAML."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence

Render = Callable[[str], str]


def resolved(description: object, render: Render, paths: Collection[str] | None = None) -> object:
    """Return a list of entries, or a mapping of such lists, as a module takes it.

    An entry whose `when` is false is left out, and a whole mapping with such a `when` becomes empty. An
    entry's `template` becomes its `content`. With `paths`, only the entries for these paths are returned.
    The filter supplies `render`, which gives the text of a template.

    Ansible evaluates a value when it is read. So nothing else is read of an entry that is left out, and
    it may use variables that do not exist.
    """
    if not isinstance(description, Mapping):
        return _entries(description, render, paths)
    if not _applies(description):
        return {}
    return {key: _entries(description[key], render, paths) for key in description if key != "when"}


def _entries(value: object, render: Render, paths: Collection[str] | None) -> object:
    if isinstance(value, str) or not isinstance(value, Sequence):
        return value
    return [
        _rendered(entry, render) if isinstance(entry, Mapping) else entry
        for entry in value
        if not isinstance(entry, Mapping)
        or ((paths is None or entry.get("path") in paths) and _applies(entry))
    ]


def _applies(entry: Mapping[str, object]) -> bool:
    when = entry.get("when", True)
    if not isinstance(when, bool):
        raise ValueError(
            f"`when` of {_name(entry)} is `{when}`, not true or false; "
            'hint: write it as `when: "{{ CONDITION | bool }}"`'
        )
    return when


def _rendered(entry: Mapping[str, object], render: Render) -> dict[str, object]:
    plain = {key: entry[key] for key in entry if key != "when"}
    if "template" in plain:
        if "content" in plain:
            raise ValueError(f"{_name(entry)} has both `template` and `content`; hint: remove one of them")
        plain["content"] = render(str(plain.pop("template")))
    return plain


def _name(entry: Mapping[str, object]) -> str:
    name = entry.get("path") or entry.get("name")
    return f"`{name}`" if name else "an entry"
