"""The environment `local` in a temporary folder, as `up` leaves it."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.stack_document import document


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    found = Environment("local", tmp_path / "inventory" / "local.yml", tmp_path)
    found.inventory.parent.mkdir()
    found.inventory.write_text("all:\n")
    found.prepare()
    found.stack.write_text(json.dumps(document()), encoding="utf-8")
    return found
