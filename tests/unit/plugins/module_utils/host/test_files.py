"""Replacing a file in one step."""

from __future__ import annotations

import ctypes
import errno
import os
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

# tests/conftest.py replaces it once the tests are collected.
FLUSH_FILESYSTEMS = files.flush_filesystems


@pytest.mark.parametrize(
    "put", [lambda path: files.write(path, b"new"), lambda path: files.link(path, "new")]
)
def test_ctrl_c_just_after_the_rename_stays_an_interruption(put, tmp_path: Path, monkeypatch) -> None:
    rename = os.rename

    def interrupted(*paths, **directories):
        rename(*paths, **directories)
        raise KeyboardInterrupt

    monkeypatch.setattr(os, "rename", interrupted)
    monkeypatch.setattr(os, "replace", interrupted)
    with pytest.raises(KeyboardInterrupt):
        put(tmp_path / "file")
    assert [path.name for path in tmp_path.iterdir()] == ["file"]


@pytest.mark.parametrize(
    ("function", "returned", "left_in_errno"),
    [("syncfs", -1, errno.ENOSPC), ("fsync_volume_np", errno.ENOSPC, errno.ENOENT)],
)
def test_a_failed_flush_names_its_cause(function, returned, left_in_errno, tmp_path, monkeypatch) -> None:
    library = SimpleNamespace(**{function: lambda *_: returned})
    monkeypatch.setattr(ctypes, "CDLL", lambda *_, **__: library)
    monkeypatch.setattr(ctypes, "get_errno", lambda: left_in_errno)
    with pytest.raises(OSError, match="No space left"):
        FLUSH_FILESYSTEMS(tmp_path)
    returned = 0
    FLUSH_FILESYSTEMS(tmp_path)
