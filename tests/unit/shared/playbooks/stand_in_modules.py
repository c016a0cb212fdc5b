"""Runs a playbook on local hosts, with stand-ins in the place of our modules."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import yaml

from tests.support.repository import ROOT

LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}
# Without meta/runtime.yml, which would route the modules to an action.
LINKED = ("roles", "galaxy.yml", "plugins/filter", "plugins/module_utils", "plugins/plugin_utils")


def play(folder: Path, playbook: Path, modules: dict[str, str], groups: dict, variables: dict, *options: str):
    """Run `playbook` with {module: its source} on an inventory of `groups`; returns the ended process."""
    collection = folder / "collections/ansible_collections/rabbitry/stack"
    (collection / "plugins/modules").mkdir(parents=True)
    for name in LINKED:
        (collection / name).symlink_to(ROOT / name)
    for name, text in modules.items():
        (collection / f"plugins/modules/{name}.py").write_text(text)
    inventory = {"all": {"vars": LOCAL | variables, "children": groups}}
    (folder / "inventory.yml").write_text(yaml.safe_dump(inventory))
    program = Path(sys.executable).parent / "ansible-playbook"
    return subprocess.run(
        [program, "-i", folder / "inventory.yml", *options, playbook],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(folder / "collections")},
        cwd=folder, capture_output=True, text=True, check=False,
    )  # fmt: skip
