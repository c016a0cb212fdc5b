"""A stack above the measured size gets one note for each thing of which it has too many."""

from __future__ import annotations

import re
from pathlib import Path
from types import SimpleNamespace

from rabbitry.commands.setup import addresses


def test_each_excess_is_told_once(tmp_path, capsys):
    environment, printed = SimpleNamespace(stack=tmp_path / "stack.json"), []
    for hosts, workers in ((20, 300), (21, 300), (22, 300), (22, 301)):
        addresses.note_excess(environment, hosts=hosts, workers=workers)
        printed.append(capsys.readouterr().err.strip().partition(",")[0])
    assert printed == ["", "note: the stack has 21 hosts", "", "note: the stack has 301 workers"]


def test_the_manual_states_the_same_size():
    page = (Path(__file__).parents[5] / "docs/figures.md").read_text()
    assert all(
        re.search(rf" {most:,} (imitated )?{what}", page) for what, (most, _) in addresses.MEASURED.items()
    )
