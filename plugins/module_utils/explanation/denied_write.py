"""Recognises in an application's error that it has tried to write to its release, which is read-only."""

from __future__ import annotations

import re

# A service runs in its release, so a relative path is in it too.
DENIED = re.compile(
    r"(?:Permission denied|Read-only file system): ['\"]"
    r"(?:\./|/[^'\"]*/rabbitry/[^'\"]*?(?:releases/\w+|current)/)?(?P<path>\.?\w[^'\"]*)['\"]"
)
MAKES_FOLDER = re.compile(r"\b(?:mkdir|makedirs)\b")


def hint(error: str, variable: str = "stack_app_writable") -> str:
    """The hint for an error about a write to the release, else ""; `error` may have its traceback."""
    if not (paths := DENIED.findall(error)):
        return ""
    parent, _, name = paths[-1].rstrip("/").rpartition("/")
    if not parent and "." in name[1:] and not MAKES_FOLDER.search(error):
        # A name that the release lacks would become a folder.
        return f"move `{name}` into a folder, write that into `{variable}` in your group_vars, then: ./inv up"
    return f"write `{variable}: [{parent or name}]` in your group_vars, then: ./inv up"
