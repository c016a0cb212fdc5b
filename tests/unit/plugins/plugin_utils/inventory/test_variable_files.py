"""What Ansible's values do not show is read from the files: spellings, and variables that have no effect."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import variable_files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variable_files import append_command

from tests.support.repository import ROOT

PLAYBOOK = """\
- hosts: localhost
  gather_facts: false
  vars_files: [vars/more.yml]
  vars:
    role_alone: {PLAY: 0017, FILE: "{{ in_file }}", VAULT: "{{ vault_pin }}"}
  tasks:
    - ansible.builtin.set_stats:
        data:
          rabbitry_answers:
            alone: "{{ role_alone | rabbitry.stack.environment_texts }}"
            planned: "{{ celery_app_environment }}"
"""


@pytest.mark.ci
def test_values_arrive_as_they_are_spelled_in_each_kind_of_file(tmp_path: Path) -> None:
    vault = VaultLib([("default", VaultSecret(b"open"))]).encrypt("vault_pin: 0042\n").decode()
    environment = (
        'stack_app_environment: {ON_OFF: no, VAULT: "{{ vault_pin }}", HOST: "{{ h }}", EXTRA: "{{ e }}"}'
    )
    files = {
        "inventory/rabbitry.yml": "plugin: rabbitry.stack.defaults\n",
        "inventory/group_vars/local/vault.yml": vault,
        "inventory/group_vars/local/stack.yml": environment,
        "inventory/group_vars/another.yml": "stack_app_environment: {ON_OFF: false}",
        "inventory/host_vars/localhost.yml": "h: 1.10",
        "extra.yml": "e: 12:30",
        "password": "open",
        "vars/more.yml": "in_file: 0x1F",
        "book.yml": PLAYBOOK,
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    shutil.copy(ROOT / "inventory/local.yml", tmp_path / "inventory")
    options = ["-i", "inventory", "-e", "@extra.yml", "--vault-password-file", "password"]
    settings = {
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections"),
        "ANSIBLE_CALLBACKS_ENABLED": "rabbitry.stack.events",
        "ANSIBLE_HOME": str(tmp_path / "home"),
        "RABBITRY_EVENTS": str(tmp_path / "events"),
    }
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", *options, "book.yml"],
        cwd=tmp_path,
        env={**os.environ, **settings},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=120,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    answers = json.loads((tmp_path / "events").read_text().splitlines()[-1])["answers"]
    assert answers["alone"] == {"PLAY": "0017", "FILE": "0x1F", "VAULT": "0042"}
    wanted = {"ON_OFF": "no", "VAULT": "0042", "HOST": "1.10", "EXTRA": "12:30"}
    assert {name: answers["planned"][name] for name in wanted} == wanted


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("hosts.yml", "mine: {hosts: {h: }, vars: {stack_vhost: mine}}\nother: {vars: {stack_vhost: other}}"),
        ("hosts", "[mine]\nh\n[mine:vars]\nstack_vhost=mine\n[other]\n[other:vars]\nstack_vhost=other\n"),
    ],
)
@pytest.mark.parametrize("source", ["file", "folder"])
def test_the_variables_that_an_inventory_file_gives_to_the_groups_of_a_host(
    tmp_path: Path, name: str, text: str, source: str
) -> None:
    (tmp_path / name).write_text(text)
    (tmp_path / "script").write_text(f"#!/bin/sh\ntouch {tmp_path}/ran # stack_vhost in vars\n")
    (tmp_path / "script").chmod(0o755)
    sources = [str(tmp_path / name if source == "file" else tmp_path), "web1,"]
    given = {"ansible_inventory_sources": sources, "group_names": ["mine"]}
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/mine.yml").write_text("stack_vhost: meant to win\n")
    (tmp_path / "group_vars/all.yml").write_text("# stack_vhost: unused\n")
    assert variable_files.group_variables(given) == {"all": {}, "mine": {}}
    (tmp_path / "group_vars/all.yml").write_text("stack_vhost: app\n")
    assert variable_files.group_variables(given) == {"all": {}, "mine": {"stack_vhost": "mine"}}
    assert not (tmp_path / "ran").exists()


@pytest.mark.parametrize(
    ("files", "written"),
    [
        ({}, "prod.yml"),
        ({"prod.yaml": "stack_tls: off"}, "prod.yaml"),
        ({"prod/vault.yml": "$ANSIBLE_VAULT;1.1"}, "prod/used_servers.yml"),
        ({"prod.yml": "$ANSIBLE_VAULT;1.1\n", "all/stack.yml": "a: 1\n"}, None),
        ({"prod.yml": "{a: 1}\n"}, None),
    ],
)
def test_a_pasted_variable_goes_where_ansible_reads_it_and_spoils_no_file(
    tmp_path: Path, files: dict[str, str], written: str | None
) -> None:
    folder = tmp_path / "my project"
    for name, content in {"../prod.yml": "", **files}.items():
        path = Path(os.path.normpath(folder / "group_vars" / name))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    groups = {name: ["web1"] for name in ("all", "prod", "workers")}
    given = {"inventory_file": str(folder / "prod.yml"), "groups": groups}
    command = append_command(given, "prod")
    assert bool(command) == bool(written)
    if written:
        subprocess.run(["sh", "-c", command.replace("{line}", "'stack_x: y'")], check=True, timeout=30)
        before = yaml.safe_load(files.get(written, "{}"))
        assert yaml.safe_load((folder / "group_vars" / written).read_text()) == {**before, "stack_x": "y"}
