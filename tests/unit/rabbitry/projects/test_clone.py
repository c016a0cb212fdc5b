"""What `init --from` copies can be used like the originals."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from rabbitry.projects import clone


@pytest.mark.root("only root gives files another group")
def test_containers_can_read_the_copies_of_their_files(tmp_path: Path) -> None:
    original, team = tmp_path / "clone", tmp_path / "team"
    mounted = Path(".state/local/compose/files/redis.conf")
    (original / mounted).parent.mkdir(parents=True)
    (original / ".state/local/secrets").mkdir()
    (original / mounted).write_text("port 6379")
    for path in (mounted, mounted.parent):
        os.chown(original / path, -1, 10001)
    clone.copy(original, team)
    assert [(team / path).stat().st_gid for path in (mounted, mounted.parent)] == [10001, 10001]
