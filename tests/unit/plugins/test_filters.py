"""Every filter is explained by `ansible-doc`, and nothing else is."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.filter.stack import FILTERS

from tests.support.repository import ROOT


@pytest.mark.ci
def test_ansible_explains_each_filter() -> None:
    program = str(Path(sys.executable).with_name("ansible-doc"))
    command = [program, "-t", "filter", "--json", *(f"rabbitry.stack.{name}" for name in FILTERS)]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections")}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    found = {name.rpartition(".")[2]: one for name, one in json.loads(done.stdout).items()}
    assert found.keys() == FILTERS.keys()
    texts = {name: one["doc"]["description"] for name, one in found.items()}
    assert [name for name, text in texts.items() if not text] == []
    assert [name for name, one in found.items() if f"| rabbitry.stack.{name}" not in one["examples"]] == []


def test_no_text_is_about_a_filter_that_is_gone() -> None:
    assert {path.stem for path in (ROOT / "plugins/filter").glob("*.yml")} == FILTERS.keys()
