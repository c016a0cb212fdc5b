"""`ansible-doc` explains each filter that the manual names; the others are internal."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.filter.stack import FILTERS

from tests.support.repository import ROOT

PAGES = [*ROOT.glob("docs/*.md"), *ROOT.glob("docs/reference/*.md"), *ROOT.glob("roles/*/README.md")]
MANUAL = "".join(page.read_text("utf-8") for page in PAGES)
NAMED = FILTERS.keys() & re.findall(r"rabbitry\.stack\.(\w+)", MANUAL)


@pytest.mark.ci
def test_ansible_explains_each_filter() -> None:
    program = str(Path(sys.executable).with_name("ansible-doc"))
    command = [program, "-t", "filter", "--json", *(f"rabbitry.stack.{name}" for name in NAMED)]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections")}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    found = {name.rpartition(".")[2]: one for name, one in json.loads(done.stdout).items()}
    assert found.keys() == NAMED
    texts = {name: one["doc"]["description"] for name, one in found.items()}
    assert [name for name, text in texts.items() if not text] == []
    assert [name for name, one in found.items() if f"| rabbitry.stack.{name}" not in one["examples"]] == []


def test_only_these_filters_have_a_page() -> None:
    assert {path.stem for path in (ROOT / "plugins/filter").glob("*.yml")} == NAMED
