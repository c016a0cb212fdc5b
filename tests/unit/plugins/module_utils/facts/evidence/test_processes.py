"""Which processes of a host count as programs of the stack."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes as host
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor

from tests.unit.shared.hosts.proc_files import process
from tests.unit.shared.stack.stack_document import stack


@pytest.mark.as_linux
def test_a_program_text_that_mentions_celery_is_not_a_worker(tmp_path: Path) -> None:
    process(tmp_path, 7, "python", ["/venv/bin/python", "/venv/bin/celery", "-A", "shop", "worker"])
    process(tmp_path, 8, "python", ["/venv/bin/python", "-c", "import sys\nimport celery\n", "shop"])
    found = processes.collect(Question(stack(), {}, "localhost"), tmp_path / "proc")
    assert [one.pid for one in found] == [7]


def test_on_a_mac_a_process_belongs_to_the_job_that_it_descends_from(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    rest = "501 S Mon Nov 23 15:47:12 2026 /venv/bin/python /venv/bin/celery -A shop worker"
    table = host.parse(f"900007 1 {rest}\n900008 900007 {rest}\n900009 1 {rest}")
    for module in (processes, host):
        monkeypatch.setattr(module, "is_darwin", lambda: True)
    monkeypatch.setattr(host, "by_ps", lambda: table)
    monkeypatch.setattr(supervisor, "states", lambda *_: {"worker": {"pid": 900007}, "beat": {"pid": 0}})
    found = processes.collect(Question(stack(), {}, "localhost"), tmp_path)
    assert [one.service for one in found] == ["worker", "worker", ""]
