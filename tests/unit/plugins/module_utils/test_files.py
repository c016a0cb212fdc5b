"""Replacing a file in one step."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import files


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
