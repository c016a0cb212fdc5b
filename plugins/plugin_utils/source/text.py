"""Reads the text files and the TOML of a project."""

from __future__ import annotations

import json
from typing import Any

from .error import ProjectError

try:
    import tomli as toml
except ImportError:
    # Plain Ansible need not have tomli. Python's own copy of it reads TOML 1.1 only from 3.15 on.
    import tomllib as toml  # type: ignore[no-redef]


def as_text(content: bytes) -> str:
    """Decode UTF-8 or UTF-16, with or without a byte order mark. A byte of another code page becomes U+FFFD,
    so this text must not be written back.
    """
    return content.decode(json.detect_encoding(content), "replace")


def decoded(content: bytes, name: str) -> str:
    """The text of the file `name`. Raises ProjectError if it is a binary file."""
    if "\0" in (text := as_text(content)):
        raise ProjectError(f"`{name}` is not a text file", f"file {name}")
    return text


def tables(content: bytes, name: str) -> dict[str, Any]:
    """Parse the bytes of a TOML file into a dictionary. Raises ProjectError when it is not valid TOML."""
    try:
        return toml.loads(decoded(content, name))
    except toml.TOMLDecodeError as error:
        raise ProjectError(
            f"its {name} cannot be read: {error}",
            "uv lock --check   # in the project's folder; for TOML 1.1, plain Ansible needs `tomli`",
        ) from error
