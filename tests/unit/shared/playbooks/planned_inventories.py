"""The variables that Ansible gives the roles on a local stack with the `variables` of a YAML text."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout

from tests.support.repository import ROOT

IMAGE = "rabbitmq:4.2.9-management"
GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
LOCAL = {group: {"hosts": {"localhost": {"ansible_connection": "local"}}} for group in GROUPS}


def given(folder: Path, variables: str) -> dict[str, object]:
    inventory = folder / "inventory"
    shutil.copytree(ROOT / "inventory/group_vars/all", inventory / "group_vars/all")
    (inventory / "shop.yml").write_text(yaml.safe_dump({"all": {"children": {"shop": {"children": LOCAL}}}}))
    (inventory / "group_vars/shop.yml").write_text(variables)
    (folder / ".state/shop").mkdir(parents=True, exist_ok=True)
    (folder / ".state/shop/applications.json").write_text(json.dumps({"app": {"defaults": "celery"}}))
    engine = {"files": 70000, "brokers": {"rabbitry-shop": IMAGE}}
    probed = {"supervisor": "systemd", "layout": layout.LINUX.facts(), "engine": engine}
    probed |= {
        "python": {"executable": "/usr/bin/python3.13"},
        "newer": [{"role": "redis", "pin": "redis=9"}],
    }
    (folder / "facts.json").write_text(json.dumps({"rabbitry": probed}))
    own = {
        name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "RABBITRY_"))
    }
    own |= {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_HOME": str(folder / "home")}
    own |= {"RABBITRY_BY_COMMAND": "1"}
    command = [
        sys.executable,
        "-m",
        "tests.released.role_variables",
        inventory / "shop.yml",
        folder / "facts.json",
    ]
    done = subprocess.run(
        command, cwd=ROOT, env=own, capture_output=True, text=True, stdin=subprocess.DEVNULL
    )
    assert done.returncode == 0, done.stderr[-3000:]
    return json.loads(done.stdout)["localhost/app"]
