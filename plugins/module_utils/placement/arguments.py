"""The arguments of the module `place`, and checks of paths and modes in them."""

from __future__ import annotations

import re
from pathlib import Path
from typing import TypedDict

from ..host import files
from ..records.ledger_entry import TreeOptions


class Group(TypedDict):
    """A system group."""

    name: str


class User(TypedDict):
    """A system user."""

    name: str
    group: str
    groups: list[str]
    home: str
    shell: str
    comment: str


class OwnedPath(TypedDict):
    """A path with its owner and mode."""

    path: str
    mode: str
    user: str
    group: str


class Directory(OwnedPath, total=False):
    """A directory to create; an existing one that Rabbitry did not create is changed only with
    `take_over`.
    """

    take_over: bool
    data: bool


class _FileOptions(OwnedPath, total=False):
    keeps_added: bool


class File(_FileOptions):
    """A file with its text."""

    content: str


class Link(TypedDict):
    """A symbolic link."""

    path: str
    target: str


class Arguments(TypedDict):
    """The arguments of the module `place`: lists of the accounts, directories, files and links to create, of
    paths to remove, and of directory trees whose permissions it corrects.
    """

    groups: list[Group]
    users: list[User]
    directories: list[Directory]
    files: list[File]
    secret_files: list[File]
    links: list[Link]
    absent: list[str]
    trees: list[TreeOptions]


def absolute_path(text: str) -> Path:
    """Convert the text to a Path. Raises Refused if it is relative, has `..` or is the root directory."""
    path = Path(text)
    if not path.is_absolute() or ".." in path.parts or path == Path("/"):
        raise files.Refused(f"`{text}` is not an absolute path without `..`")
    return path


def mode_of(text: str, path: Path | str, key: str = "mode") -> int:
    """Parse a file mode such as '0644' into a number. Raises Refused, naming the file `path` and the option
    `key`, unless it is such a text: YAML would read an unquoted 0644 as another number.
    """
    if not re.fullmatch(r"0[0-7]{3,4}", str(text)):
        raise files.Refused(f"the {key} of `{path}` is `{text}`: quote it, like '0644'")
    return int(text, 8)
