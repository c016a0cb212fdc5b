"""A team's folder in which Ansible makes the plan, and shows the value of the variable `shown`."""

from __future__ import annotations

import base64
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.repository import ROOT

PLAYBOOK = f"""
- hosts: workers
  gather_facts: false
  tasks:
    - rabbitry.stack.model: {{makes_keys: true}}
      when: not rabbitry_tolerant | default(false)
    - ansible.builtin.import_tasks: {ROOT}/playbooks/tasks/keep_plan.yml
    - ansible.builtin.debug:
        msg: "SHOWN {{{{ shown | to_json | b64encode }}}}"
"""


@pytest.fixture
def team(tmp_path: Path) -> Path:
    shutil.copytree(ROOT / "inventory/group_vars/all", tmp_path / "inventory/group_vars/all")
    shutil.copy(ROOT / "inventory/local.yml", tmp_path / "inventory")
    (tmp_path / "show.yml").write_text(PLAYBOOK)
    return tmp_path


def run(team: Path, variables: str, *options: str) -> subprocess.CompletedProcess[str]:
    # Its name comes after stack.yml, so its values win.
    (team / "inventory/group_vars/all/team.yml").write_text(variables)
    own = {
        name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "RABBITRY_"))
    }
    own |= {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_HOME": str(team / "home")}
    own |= {"RABBITRY_BY_COMMAND": "1"}
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory/local.yml", "show.yml"]
    return subprocess.run(
        [*command, *options], cwd=team, env=own, capture_output=True, text=True, stdin=subprocess.DEVNULL
    )


def shown(done: subprocess.CompletedProcess[str]) -> object:
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(base64.b64decode(done.stdout.partition("SHOWN ")[2].split()[0]))
