"""A checkout with one host and one short playbook, for tests of how a command runs Ansible."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from rabbitry.ansible import playbooks
from rabbitry.stack.environment import ROOT, Environment

PLAYBOOK = """
- name: Broker
  hosts: all
  gather_facts: false
  tasks:
    - name: Say it
      ansible.builtin.command: echo {{ word | default('nothing') }}
      check_mode: false
    - name: Refuse
      ansible.builtin.fail:
        msg: no such luck
      when: word is defined
"""


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    """A checkout of its own with one playbook, linked to this collection."""
    for folder in ("inventory", "playbooks"):
        (tmp_path / folder).mkdir()
    (tmp_path / "inventory" / "local.yml").write_text(
        "all:\n  hosts:\n    here:\n      ansible_connection: local\n"
        "      ansible_python_interpreter: '{{ ansible_playbook_python }}'\n",
        encoding="utf-8",
    )
    (tmp_path / "playbooks" / "site.yml").write_text(PLAYBOOK, encoding="utf-8")
    (tmp_path / "playbooks" / "broken.yml").write_text("- hosts: all\n  taskz: []\n", encoding="utf-8")
    shutil.copy(ROOT / "ansible.cfg", tmp_path)
    namespace = tmp_path / ".ansible" / "collections" / "ansible_collections" / "rabbitry"
    namespace.mkdir(parents=True)
    (namespace / "stack").symlink_to(ROOT)
    return Environment("local", tmp_path / "inventory" / "local.yml", tmp_path)


@pytest.fixture(autouse=True)
def no_password(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("rabbitry.controller.sudo.password", lambda: None)
    monkeypatch.setattr(playbooks, "_lacks_logins", lambda _: False)
    monkeypatch.delenv("ANSIBLE_COLLECTIONS_PATH", raising=False)
