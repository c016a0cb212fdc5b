"""A project whose variables get their values in many ways, and real Ansible that resolves them.

Preflight is the real one, except that its probe answers with the facts of a healthy host.
"""

from __future__ import annotations

import json
import os
import shutil
import textwrap
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from rabbitry.ansible import logins, process
from rabbitry.events import Answers, Logins
from rabbitry.stack.environment import ROOT, Environment
from tests.unit.shared.stack.healthy_model import SEEN

VAULT = VaultLib([("default", VaultSecret(b"open"))])
FACTS = {
    **SEEN,
    **{name: [] for name in ("ours", "running", "accounts", "standing", "undeclared", "peers")},
    **{name: {} for name in ("applications", "databases", "clients", "tasks_left")},
    "redis_users": [],
}
PREFLIGHT = f"""
import json
from ansible_collections.rabbitry.stack.plugins.action import preflight

class ActionModule(preflight.ActionModule):
    def probe(self, arguments, given):
        return {{"facts": json.loads({json.dumps(FACTS)!r})}}
"""
SITE = """
- hosts: all
  gather_facts: false
  tasks:
    - probed_preflight:
    - set_stats: {data: {rabbitry_answers: {environment: "{{ stack_app_environment }}"}}}
"""
PLUGINS = {
    "lookup": """
import subprocess
from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [subprocess.getoutput(f"cat {terms[0]}")]
""",
    "filter": """
import subprocess

class FilterModule:
    def filters(self):
        return {"fetched": lambda path: subprocess.getoutput(f"cat {path}")}
""",
}


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def in_environment(path: Path, value: str) -> None:
    os.environ[path.name] = value


def encrypted(path: Path, value: str) -> None:
    write(path, VAULT.encrypt(value).decode())


def there_or_not(path: Path, value: str) -> None:
    path.unlink() if path.exists() else write(path, value)


def relinked(path: Path, value: str) -> None:
    path.unlink(missing_ok=True)
    path.symlink_to(value)


@dataclass(frozen=True)
class Way:
    """An `expression` in which NAME and PATH stand for a name and its file, and how its value is changed."""

    expression: str
    change: Callable[[Path, str], object] = write
    is_recorded: bool = True

    def template(self, path: Path) -> str:
        return "{{ " + self.expression.replace("PATH", str(path)).replace("NAME", path.name) + " }}"


WAYS = {
    "env": Way("lookup('env', 'NAME')", in_environment),
    "env by a composed name": Way("q(\n'ansible.builtin.' ~ 'env', 'x_NAME'[2:]) | first", in_environment),
    "expandvars": Way("'$NAME' | expandvars", in_environment),
    "file": Way('lookup("file", "PATH")'),
    "a file that may be missing": Way("lookup('file', 'PATH', errors='ignore') or 'none'", there_or_not),
    "unvault": Way("lookup('unvault', 'PATH')", encrypted),
    "password": Way("lookup('password', 'PATH')"),
    "template": Way("lookup('template', 'PATH')"),
    "ini": Way("lookup('ini', 'a', file='PATH')", lambda path, value: write(path, f"[global]\na={value}")),
    "fileglob": Way("query('fileglob', 'PATH/*') | sort | join", lambda path, value: write(path / value, "")),
    "first_found": Way("query('first_found', ['PATH'], skip=true) | join", there_or_not),
    "exists": Way("'yes' if 'PATH' is exists else 'no'", there_or_not),
    "select": Way("['PATH'] | select('file') | join", there_or_not),
    "realpath": Way("'PATH' | realpath", relinked),
    "a variable that is called vault": Way("vault | default(lookup('file', 'PATH'))"),
    "pipe": Way("lookup(\n'pipe', 'cat PATH')", is_recorded=False),
    "lines": Way("query('lines', 'cat PATH') | first", is_recorded=False),
    "url": Way("lookup('url', 'file://PATH')", is_recorded=False),
    "a lookup of the user": Way("lookup('fetched', 'PATH')", is_recorded=False),
    "a lookup of a collection": Way("lookup('acme.tools.fetched', 'PATH')", is_recorded=False),
    "a filter of a collection": Way("'PATH' | acme.tools.fetched", is_recorded=False),
    "now": Way("now(fmt='%s%f')", is_recorded=False),
    "strftime": Way("'%s' | strftime", is_recorded=False),
    "random": Way("999999999 | ansible.builtin.random | string", is_recorded=False),
    "map": Way("['abcdefgh'] | map('shuffle') | first | join", is_recorded=False),
    "random_choice": Way("lookup('random_choice', *'abcdefgh')", is_recorded=False),
    "a new password": Way("lookup('password', '/dev/null')", is_recorded=False),
    "the filter vault": Way("'a' | vault('b') | hash", is_recorded=False),
    "the kernel": Way("lookup('file', '/dev/null') or 'empty'", is_recorded=False),
}


def inline_vault(text: str) -> str:
    """`text` as an encrypted value in YAML."""
    return "!vault |\n" + textwrap.indent(VAULT.encrypt(text).decode(), "  ")


class Project:
    """A clone in `root` with an application in `source`. Its inventory is still to be written."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.source, self.variables = root, root / "shop", root / "inventory/group_vars"
        self.environment = Environment("local", root / "inventory/local.yml", root)
        collections = root / ".ansible/collections/ansible_collections"
        for path, text in {
            self.source / "tasks.py": "app = 1",
            root / "password": "open",
            root / "playbooks/site.yml": SITE,
            root / "playbooks/action_plugins/probed_preflight.py": PREFLIGHT,
            root / "own_lookups/fetched.py": PLUGINS["lookup"],
            **{collections / f"acme/tools/plugins/{kind}/fetched.py": text for kind, text in PLUGINS.items()},
        }.items():
            write(path, text)
        for folder in (collections / "rabbitry", root / "values"):
            folder.mkdir()
        (collections / "rabbitry/stack").symlink_to(ROOT)
        shutil.copytree(ROOT / "inventory/group_vars/all", self.variables / "all")
        for name in ("ansible.cfg", "playbooks/logins.yml"):
            shutil.copy(ROOT / name, root / name)
        monkeypatch.setattr(os, "environ", dict(os.environ))
        os.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = str(root / "password")
        os.environ["ANSIBLE_LOOKUP_PLUGINS"] = str(root / "own_lookups")
        self.environment.prepare()

    def play(self, *playbooks: str) -> tuple[Logins, dict]:
        """Run the playbook `logins` and further ones; returns the logins, which are kept, and the answers."""
        events, began, log = [], time.time(), self.environment.log / "last.log"
        request = process.Request(playbooks=[logins.PLAYBOOK, *playbooks])
        process.play(self.environment, request, log, None, events.append)
        answer = next(event for event in events if isinstance(event, Logins))
        logins.keep(self.environment, began, answer)
        logins._answered.clear()
        return answer, [event.by_name for event in events if isinstance(event, Answers)][-1]
