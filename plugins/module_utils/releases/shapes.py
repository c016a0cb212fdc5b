"""The shapes of the data that the steps of a deployment hand to each other, and keep."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict


class Account(TypedDict, total=False):
    """The ids of the application's account, as Popen takes them; {} where this process is not root."""

    user: int
    group: int
    extra_groups: list[int]


class PopenOptions(Account, total=False):
    """The arguments for Popen with which a release's command runs."""

    env: dict[str, str]
    cwd: Path


class StaticFiles(TypedDict, total=False):
    """Django's settings for `collectstatic`: the STATIC_ROOT, whether it is writable, and the settings
    module; {} for an application that collects no static files.
    """

    root: str
    writable: bool
    settings: str


class Writes(TypedDict, total=False):
    """The result of in_application/writes.py: paths in the release that the application writes to."""

    made: list[str]
    opened: list[str]
    folders: list[str]
    files: list[str]
    static: StaticFiles
    domain: str


class ImageRecipe(TypedDict):
    """The settings with which a Docker image's build imports and builds the application's release."""

    home: str
    account: str
    environment_file: str
    module: str
    pools: list[str]
    commands: list[str | list[str]]
    writable: list[str]
    collectstatic: bool
    seconds: int
