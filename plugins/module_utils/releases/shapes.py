"""The shapes of the data that the steps of a deployment hand to each other, and keep."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypedDict

from ..host import files

NOTE = ".rabbitry.json"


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
    of_tasks: dict[str, str]
    static: StaticFiles
    domain: str


@dataclass(frozen=True, kw_only=True)
class Note:
    """The content of `.rabbitry.json`, which marks a release or an environment as complete and records what
    was done with it. Each default is what holds for a file of an earlier Rabbitry that lacks the key.
    """

    used: bool = True
    # Of a release: its last imports, the marks of its commands, and what its import and build have found.
    tried: Sequence[list[str]] = ()
    ran: Sequence[str] = ()
    commands: Sequence[str] = ()
    built: list[str] | None = None
    queues: dict[str, dict[str, Any]] | None = None
    report: dict[str, Any] | None = None
    collected: bool = False
    uncollected: bool = False
    folders: Sequence[str] = ()
    public: Sequence[str] = (".",)
    named_by_manifest: bool = False
    domain: str = ""
    import_seconds: float = 0
    # Of an environment.
    python: str = ""
    celery_set: str | None = None

    @staticmethod
    def of(directory: str | Path) -> Note | None:
        """The note of a release or an environment; None when that is not complete."""
        stored = files.json_or_empty(Path(directory, NOTE))
        return Note(**{key: stored[key] for key in stored.keys() & vars(Note())}) if stored else None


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
