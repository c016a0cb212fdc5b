"""Ansible tells the logins once for an inventory, where it can in the start of the command's playbook."""

from __future__ import annotations

import json
import os
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import reads

from rabbitry.ansible import inventory_digest, logins, playbooks, process, run_log, ssh_access, ssh_login
from rabbitry.errors import StackError
from rabbitry.events import Play
from rabbitry.stack.environment import ROOT, Environment
from tests.unit.shared.playbooks.small_checkout import PLAYBOOK, environment
from tests.unit.shared.playbooks.variable_sources import WAYS, Project, encrypted, inline_vault, write
from tests.unit.shared.stack.stack_document import document

__all__ = ["environment"]

pytestmark = pytest.mark.ci

HERE = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
USER = "ansible_user"
VARS_PLUGIN = """
from ansible.plugins.vars import BaseVarsPlugin

class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        return {"ansible_user": "me"}
"""


@pytest.fixture
def starts(environment: Environment, monkeypatch: pytest.MonkeyPatch) -> Iterator[list[list[str]]]:
    """The playbooks of each start of Ansible."""
    found, play = [], process.play
    shutil.copy(ROOT / "playbooks/logins.yml", environment.root / "playbooks")
    (environment.root / "playbooks/site.yml").write_text(PLAYBOOK)
    monkeypatch.delenv("ANSIBLE_COLLECTIONS_PATH", raising=False)
    monkeypatch.setattr("rabbitry.controller.sudo.password", lambda: None)
    monkeypatch.setattr(
        process, "play", lambda *given: found.append(list(given[1].playbooks)) or play(*given)
    )
    yield found
    ssh_login.forget(environment)


def give_host(environment: Environment, variables: dict[str, object]) -> None:
    environment.inventory.write_text(json.dumps({"workers": {"hosts": {"here": variables}}}))


def test_one_start_tells_the_logins_and_runs_the_playbook(environment: Environment, starts) -> None:
    give_host(environment, HERE)
    heard = []
    assert playbooks.run("site", environment, listen=heard.append).answers == {}
    logins._answered.clear()
    assert logins.read(environment)["here"].is_local
    assert starts == [["logins", "site"]] and heard[0] == Play("Broker")


def test_a_refusal_comes_before_the_playbook_and_leaves_no_log(environment: Environment, starts) -> None:
    ssh = environment.root / "ssh"
    ssh.write_text("#!/bin/sh\necho 'Permission denied (publickey).' >&2; exit 255")
    ssh.chmod(0o755)
    give_host(environment, {"ansible_ssh_executable": str(ssh)})
    with pytest.raises(playbooks._NotEntered):
        playbooks._play(environment, logins.tested_before(process.Request(playbooks=["site"])), pytest.fail)
    assert run_log.logs(environment) == [] and logins.known(environment)
    with pytest.raises(StackError, match="host here accepts none of your ssh keys"):
        playbooks.run("site", environment)
    assert len(starts) == 1


def test_a_password_of_the_inventory_is_not_stored(environment: Environment, starts) -> None:
    give_host(environment, HERE | {"ansible_become": True, "ansible_become_password": "sesame"})
    assert logins.read(environment)["here"].password == logins.read(environment)["here"].password == "sesame"
    assert len(starts) == 1 and "sesame" not in (environment.state / ssh_access.FILE).read_text()
    logins._answered.clear()
    assert logins.known(environment) == {}


def digest(folder: Path, text: str, name: str = "group_vars/all.yml") -> str:
    write(folder / "far.yml", "all: {}")
    write(folder / name, text)
    environment = Environment("far", folder / "far.yml", folder)
    return inventory_digest.of_inventory(environment, reads.merged([]), ["stack_prefetch", "stack_a"])


@pytest.mark.parametrize(
    ("text", "counts"),
    [
        ("stack_prefetch: X\nansible_user: me", False),
        ('{"stack_a": [{"concurrency": "X"}]}', False),
        ("ansible_user: me # X", False),
        ("ansible_user: X", True),
        ("stack_runs_on: X", True),
        ("stack_a: &address X\nansible_ssh_args: [*address]", True),
        ("$ANSIBLE_VAULT;1.1;AES256\nX", True),
        ("stack_prefetch: [X", True),
    ],
)
def test_only_what_a_login_can_depend_on_counts(tmp_path: Path, text: str, counts: bool) -> None:
    first, second = (digest(tmp_path, text.replace("X", value)) for value in "12")
    assert (first != second) is counts


def test_a_group_that_is_called_like_a_decision_counts(tmp_path: Path) -> None:
    assert len({digest(tmp_path, f"stack_a: {{hosts: {{{host}: }}}}", "far.yml") for host in "ab"}) == 2


def test_variables_in_a_linked_folder_count(tmp_path: Path) -> None:
    for folder in ("shared", "group_vars/all"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "group_vars/all/shared").symlink_to(tmp_path / "shared")
    assert len({digest(tmp_path, f"ansible_user: {user}", "shared/login.yml") for user in "ab"}) == 2


def test_each_way_to_a_value_is_recorded_or_starts_ansible(tmp_path: Path, monkeypatch) -> None:
    project = Project(tmp_path, monkeypatch)
    paths = {name: tmp_path / f"values/key{number}" for number, name in enumerate(WAYS)}
    for name, path in paths.items():
        WAYS[name].change(path, "old")
        encrypted(
            tmp_path / f"inventory/host_vars/{path.name}.yml", json.dumps({USER: WAYS[name].template(path)})
        )
    write(
        project.environment.inventory,
        json.dumps({"workers": {"hosts": {p.name: {} for p in paths.values()}}}),
    )
    # ansible-core 2.22 masks each value of a vault wherever it shows it.
    secrets = (f"ansible_{word}: {inline_vault(word)}" for word in ("values", "key0"))
    write(project.variables / "workers.yml", "\n".join(secrets))
    read = {host["access"]["name"]: host["read"] for host in project.play()[0].hosts}

    def state(name: str) -> object:
        own = read[paths[name].name]
        return inventory_digest.is_lasting(project.environment, own) and logins._digest(
            project.environment, own, []
        )

    assert {name for name in WAYS if state(name)} == {name for name, way in WAYS.items() if way.is_recorded}
    for name, path in paths.items():
        if before := state(name):
            WAYS[name].change(path, "new")
            assert state(name) != before, name


@pytest.mark.parametrize(
    ("user", "changed", "is_kept"),
    [
        ("{{ stack_user }}", "stack_vhost", True),
        ("{{ stack_user }}", "stack_user", False),
        ("{{ lookup('vars', 'stack_' ~ 'user') }}", "stack_user", False),
    ],
)
def test_a_decision_counts_if_a_vault_uses_it_for_the_login(
    tmp_path: Path, monkeypatch, user: str, changed: str, is_kept: bool
) -> None:
    project = Project(tmp_path, monkeypatch)
    write(project.environment.inventory, "workers: {hosts: {web1: }}")
    encrypted(project.variables / "workers/vault.yml", json.dumps({USER: user}))
    write(project.variables / "workers/plain.yml", f"{changed}: old")
    project.play()
    project.environment.stack.write_text(json.dumps(document()))  # as the first `up` does after the logins
    assert logins.known(project.environment)
    write(project.variables / "workers/plain.yml", f"{changed}: new")
    assert bool(logins.known(project.environment)) is is_kept


@pytest.mark.parametrize(
    ("name", "text"),
    [
        (
            "local.yml",
            "plugin: generator\nhosts: {name: '{{ a }}', parents: [name: workers]}\nlayers: {a: [web1]}",
        ),
        ("local.yml", """#!/bin/sh\necho '{"workers": ["web1"], "_meta": {"hostvars": {}}}'"""),
        ("../vars_plugins/own.py", VARS_PLUGIN),
    ],
    ids=["inventory plugin", "script", "vars plugin"],
)
def test_logins_from_a_program_do_not_last(tmp_path: Path, monkeypatch, name: str, text: str) -> None:
    project = Project(tmp_path, monkeypatch)
    os.environ["ANSIBLE_VARS_PLUGINS"] = str(tmp_path / "vars_plugins")
    write(project.environment.inventory, "workers: {hosts: {web1: }}")
    write(tmp_path / "inventory" / name, text)
    project.environment.inventory.chmod(0o755 if text.startswith("#!") else 0o644)
    assert project.play()[0].hosts and not logins.known(project.environment)


def test_ansible_is_asked_if_the_digest_crashes(environment: Environment, starts, monkeypatch) -> None:
    give_host(environment, HERE)
    logins.read(environment)
    monkeypatch.setattr(inventory_digest, "of_paths", lambda *_: 1 / 0)
    assert logins.read(environment)["here"].is_local and len(starts) == 2
