"""A project on a machine whose servers `dev` has found."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.detect.own_settings import OF_DEV
from rabbitry.found import environment
from tests.unit.shared.projects.local_servers import servers

__all__ = ["servers"]


@pytest.fixture
def found(servers: dict[int, str], tmp_path: Path) -> environment.FoundEnvironment:
    (tmp_path / "My Shop").mkdir()
    return environment.begin(tmp_path / "My Shop", OF_DEV, is_agreed=True)
