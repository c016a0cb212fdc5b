"""Each wrong value of a documented variable is refused by preflight with the variable's name, or it works."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.repository import ROOT
from tests.unit.shared.playbooks import wrong_values

pytestmark = pytest.mark.ci

COUNT, SEED = os.environ.get("TEST_VALUES", "200"), os.environ.get("TEST_VALUE_SEED", "1")


def test_every_refusal_of_a_single_value_names_its_variable() -> None:
    refused = [(name, faults) for name, *_, faults in wrong_values.cases() if faults]
    assert len({name for name, _ in refused}) > 300
    assert [(name, one) for name, faults in refused for one in faults if name not in one.message] == []


def test_drawn_values_are_refused_by_name_or_work(tmp_path: Path) -> None:
    shutil.copytree(ROOT / "inventory/group_vars/all", tmp_path / "inventory/group_vars/all")
    inventory = shutil.copy(ROOT / "inventory/local.yml", tmp_path / "inventory")
    own = {name: text for name, text in os.environ.items() if not name.startswith(("ANSIBLE_", "RABBITRY_"))}
    own |= {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_HOME": str(tmp_path / "home")}
    command = [sys.executable, "-m", wrong_values.__name__, inventory, SEED, COUNT]
    done = subprocess.run(
        command, cwd=ROOT, env=own | {"RABBITRY_BY_COMMAND": "1"}, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stderr[-3000:]
    outcomes = [json.loads(line) for line in done.stdout.splitlines()]
    assert [one for one in outcomes if one[-1] not in ("refused", "works")] == []
    assert {one[-1] for one in outcomes} == {"refused", "works"}
