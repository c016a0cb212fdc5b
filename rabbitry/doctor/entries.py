"""Reads the entries of troubleshooting/: the front matter of each problem's README."""

from __future__ import annotations

import functools
from collections.abc import Mapping
from dataclasses import fields
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FIXES, FOLDER, Entry, Shown

from rabbitry.errors import StackError
from rabbitry.installation import PRODUCT

# `status` reads all pages when it has a finding, and libyaml is ten times as fast.
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


@functools.cache
def entries(root: Path = PRODUCT) -> Mapping[str, Entry]:
    """Return the known problems of troubleshooting/ by slug, in alphabetical order. Raises StackError for a
    page that cannot be read.
    """
    pages = sorted((root / FOLDER).glob("*/*/README.md"))
    return {entry.slug: entry for entry in map(load, pages)}


def load(page: Path) -> Entry:
    """Read the front matter of a page; StackError names the page and its fault."""
    slug = f"{page.parent.parent.name}/{page.parent.name}"
    try:
        _, matter, _ = page.read_text(encoding="utf-8").split("---\n", 2)
        return _entry(slug, yaml.load(matter, LOADER))
    except (ValueError, TypeError, KeyError, yaml.YAMLError) as error:
        raise StackError(f"`{page}` cannot be used: {error}", f"$EDITOR {page}") from error


def _entry(slug: str, data: Any) -> Entry:
    if not isinstance(data, dict):
        raise ValueError("its front matter has no keys")
    known = {field.name for field in fields(Entry)} - {"slug"}
    if unknown := data.keys() - known:
        raise ValueError(f"unknown key `{min(unknown)}`")
    values: dict[str, Any] = {
        key: tuple(value) if isinstance(value, list) else value for key, value in data.items()
    }
    values["shows"] = tuple(Shown(**one) for one in data.get("shows", ()))
    entry = Entry(slug=slug, **values)
    if entry.fix not in FIXES:
        raise ValueError(f"fix `{entry.fix}` is none of {', '.join(FIXES)}")
    return entry
