"""Calls `place` on a directory of its own, with account tools that only note what they are told."""

from __future__ import annotations

import grp
import os
import pwd
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any
from unittest.mock import patch

from ansible_collections.rabbitry.stack.plugins.module_utils.host import accounts
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.place import Placement
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

USER = pwd.getpwuid(os.geteuid()).pw_name
GROUP = grp.getgrgid(os.getegid()).gr_name
MINE = {"user": USER, "group": GROUP}


class Place:
    """One host's ledger; `tools` are the commands that were run."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.tools: list[list[str]] = []

    def __call__(self, check: bool = False, **asked: Any) -> Placement:
        keys = ("groups", "users", "directories", "files", "secret_files", "links", "absent", "trees")
        known = Ledger("test", self.root)
        placement = Placement(known, check)
        with patch.object(accounts, "run", self._tool):
            placement.all({key: asked.get(key, []) for key in keys})
        if not check:
            known.save()
        return placement

    def _tool(self, command: Sequence[str]) -> None:
        self.tools.append(list(command))

    def entry(self, kind: str, name: object) -> dict[str, Any] | None:
        return Ledger("test", self.root).find(kind, str(name))


def file(path: Path, content: object = "a\n", mode: str = "0640", **more: str) -> dict[str, Any]:
    return {"path": str(path), "content": content, "mode": mode, **MINE, **more}


def directory(path: Path, mode: str = "0750") -> dict[str, Any]:
    return {"path": str(path), "mode": mode, **MINE}


def link_of_a_service(path: Path, target: Path | str) -> None:
    """Make a link that the administrator need not have made: a service can give any link a second name."""
    path.symlink_to(target)
    os.link(path, Path(tempfile.mkdtemp(dir=path.parents[1])) / "link", follow_symlinks=False)
