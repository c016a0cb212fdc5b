"""The plan in a real run of Ansible: what it writes, what an inventory can override, what it refuses."""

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

pytestmark = pytest.mark.ci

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


def state(team: Path) -> dict[str, bytes]:
    return {str(path): path.read_bytes() for path in (team / ".state").rglob("*") if path.is_file()}


def test_check_mode_writes_no_password_and_no_key_and_uses_those_that_are_there(team: Path) -> None:
    secrets = "shown: '{{ [redis_password, rabbitmq_certificate.key, rabbitmq_users | last] }}'\n"
    variables = secrets + "stack_tls: only\nstack_users: [{name: ann}]\n"
    password, key, user = shown(run(team, variables, "--check"))
    assert len(password) == len(user["password"]) == 32 and "PRIVATE KEY" in key
    assert state(team) == {} and not list((team / "home").rglob("secrets"))
    made, written = shown(run(team, variables)), state(team)
    assert made[0] != password and shown(run(team, variables, "--check")) == made
    shown(run(team, variables.replace("ann", "bob") + "stack_tls_names: [new.example.org]", "--check"))
    assert state(team) == written


def test_check_mode_leaves_the_state_as_it_is_and_later_tasks_see_what_it_would_write(team: Path) -> None:
    documents = "{stack.json: {planned: '{{ planned }}'}, backup/more.json: '{{ planned }}'}"
    task = f"- rabbitry.stack.document: {{directory: '{{{{ stack_state_dir }}}}', documents: {documents}}}"
    (team / "show.yml").write_text(PLAYBOOK.replace("- ansible.builtin.debug", f"{task}\n    - debug"))
    variables = "shown: \"{{ lookup('file', watch_stack_file) | from_json }}\"\n"
    assert shown(run(team, f"{variables}planned: shop")) == {"planned": "shop"}
    before = state(team)
    key = "{{ lookup('password', stack_state_dir ~ '/secrets/secret_key') }}"
    variables += f'planned: blog\nstack_app_environment: {{KEY: "{key}"}}'
    assert shown(run(team, variables, "--check")) == {"planned": "blog"}
    assert state(team) == before


def test_group_vars_all_overrides_a_roles_variable_and_a_decision_may_use_one(team: Path) -> None:
    variables = """
        redis_port: 7000
        stack_app_environment: {PORTS: "{{ redis_port }} {{ rabbitmq_port | default(1) }}"}
        shown: "{{ celery_app_environment }}"
    """
    assert shown(run(team, variables)) == {"PORTS": "7000 5672"}


def test_all_mistakes_are_named_and_none_keeps_a_stack_from_being_stopped(team: Path) -> None:
    variables = """
        stack_amqp_port: abc
        stack_vhost: "{{ nothing }}"
        shown: "{{ rabbitry_plan.containers.brokers }}"
    """
    refused = run(team, variables)
    assert refused.returncode == 2
    assert "`stack_amqp_port` is `abc`" in refused.stdout and "`stack_vhost` cannot be" in refused.stdout
    assert shown(run(team, variables, "-e", "rabbitry_tolerant=true")) == ["rabbitmq-server"]


def test_queues_that_cannot_be_declared_keep_no_stack_from_being_stopped(team: Path) -> None:
    variables = "{stack_queues: [tasks.dead], shown: '{{ rabbitry_plan.broker.api }}'}"
    refused = run(team, variables)
    assert refused.returncode == 2 and "tasks.dead" in refused.stdout
    assert shown(run(team, variables, "-e", "rabbitry_tolerant=true")) == "http://127.0.0.1:15672"
