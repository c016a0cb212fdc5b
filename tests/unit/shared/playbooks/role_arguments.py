"""Runs a role of the collection on this machine with a module `services` that only notes its arguments."""

from __future__ import annotations

import base64
import json
import re
import zlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from tests.unit.shared.playbooks.stand_in_modules import play

# WANT_JSON: Ansible gives the arguments as a file of that format.
NOTING = """#!/usr/bin/python
# WANT_JSON
import json, sys
with open(LOG, "w") as log:
    log.write(open(sys.argv[1]).read())
print(json.dumps({"changed": False}))
"""
STARTED = re.compile(r"sys.argv\[1:1\] = \['(.*)', '(.*)'\]")


def noted(role: str, folder: Path, given: Mapping[str, Any]) -> dict[str, Any]:
    """The arguments of the module `services`."""
    modules = {"services": NOTING.replace("LOG", repr(str(folder / "noted.json")))}
    (folder / "given.json").write_text(json.dumps(given))
    tasks = [{"ansible.builtin.include_role": {"name": f"rabbitry.stack.{role}"}}]
    playbook = folder / "play.yml"
    playbook.write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    done = play(folder, playbook, modules, {"here": {"hosts": {"localhost": None}}}, {}, "-e", "@given.json")
    assert done.returncode == 0, done.stdout + done.stderr
    arguments: dict[str, Any] = json.loads((folder / "noted.json").read_text())
    return arguments


def packed(program: str) -> tuple[str, set[str]]:
    """(the module that a packed program runs, the modules that it has)."""
    ((package, module),) = STARTED.findall(program)
    return module, set(json.loads(zlib.decompress(base64.b64decode(package))))
