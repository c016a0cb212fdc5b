"""The note in a release or an environment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..host import files

NOTE = ".rabbitry.json"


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
