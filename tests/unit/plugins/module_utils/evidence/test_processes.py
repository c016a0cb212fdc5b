"""Which processes of a host count as programs of the stack."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.evidence import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.evidence.question import Question

from tests.unit.fake_host import process


def test_a_program_text_that_mentions_celery_is_not_a_worker(tmp_path: Path) -> None:
    process(tmp_path, 7, "python", ["/venv/bin/python", "/venv/bin/celery", "-A", "shop", "worker"])
    process(tmp_path, 8, "python", ["/venv/bin/python", "-c", "import sys\nimport celery\n", "shop"])
    found = processes.collect(Question({}, {}, "web1"), tmp_path / "proc")
    assert [one["pid"] for one in found] == [7]
