"""Plain Ansible with an inventory of the user's own: what the playbooks add to it, and what they do not."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.repository import ROOT

pytestmark = pytest.mark.ci

HOSTS = """\
[all:vars]
ansible_connection=local
stack_amqp_port=1
[brokers]
one stack_redis_port=2
two ansible_host=10.0.0.2
[brokers:vars]
stack_flower_port=3
[others]
foreign
"""
NAMES = ("amqp_port", "redis_port", "flower_port", "watch_port", "sentinel_port", "management_port")


def played(folder: Path, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), *words],
        env={"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "HOME": str(folder), **variables},
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done


def shown(folder: Path, play: dict, expression: str, *words: str, **variables: str):
    """The value of `expression` after the tasks of `play`, which connect to no host."""
    show = {"debug": {"msg": f"<<{{{{ ({expression}) | to_json | b64encode }}}}>>"}}
    play = {"gather_facts": False, **play, "tasks": [*play.get("tasks", []), show]}
    (folder / "own.yml").write_text(yaml.safe_dump([play]))
    said = played(folder, "own.yml", *words, **variables).stdout
    return json.loads(base64.b64decode(said.partition("<<")[2].partition(">>")[0]))


def test_each_value_of_the_inventory_wins_over_the_defaults(tmp_path: Path) -> None:
    (tmp_path / "hosts.ini").write_text(HOSTS)
    for name, line in (
        ("group_vars/all", "stack_watch_port: 4"),
        ("host_vars/one", "stack_sentinel_port: 5"),
    ):
        (tmp_path / name).parent.mkdir()
        (tmp_path / name).write_text(line)
    play = {"hosts": "brokers", "tasks": [{"import_tasks": f"{ROOT}/playbooks/tasks/plain_ansible.yml"}]}
    others = "flower_user_name, stack_env, hostvars.two.stack_address, 'stack_env' in hostvars.foreign"
    expression = f"[{', '.join(f'stack_{name}' for name in NAMES)}, {others}]"
    collections = {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".ansible/collections")}
    found = shown(tmp_path, play, expression, "-i", "hosts.ini", "--limit", "one", **collections)
    assert found == [1, 2, 3, 4, 5, 15672, "flower", "hosts", "10.0.0.2", False]


def test_an_own_play_in_a_clone_has_facts_and_no_variable_of_a_role(tmp_path: Path) -> None:
    play = {"hosts": "brokers", "gather_facts": None, "vars": {"ansible_become": False}}
    expression = "[ansible_facts.os_family is defined, rabbitmq_admin_user is defined, wiring_contained]"
    assert shown(tmp_path, play, expression, ANSIBLE_CONFIG=str(ROOT / "ansible.cfg")) == [True, False, False]


def test_an_own_play_in_a_clone_can_use_the_address_of_the_broker(tmp_path: Path) -> None:
    variables = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "RABBITRY_STATE": str(tmp_path / "state")}
    assert shown(tmp_path, {"hosts": "workers"}, "stack_app_broker_url", **variables).startswith(
        "amqp://app:"
    )


def test_a_clone_hides_no_collection_and_no_role_of_the_user(tmp_path: Path) -> None:
    for role in ("collections/ansible_collections/my/own/roles/first", "roles/second"):
        (tmp_path / ".ansible" / role / "defaults").mkdir(parents=True)
        (tmp_path / ".ansible" / role / "defaults/main.yml").write_text(f"{Path(role).name}: 1\n")
    play = {"hosts": "localhost", "roles": ["my.own.first", "second"]}
    assert shown(tmp_path, play, "first + second", ANSIBLE_CONFIG=str(ROOT / "ansible.cfg")) == 2


@pytest.mark.parametrize("playbook", ["site", "deploy", "down", "destroy"])
def test_a_playbook_of_a_clone_loads_from_any_folder_without_warnings_of_its_groups(
    tmp_path: Path, playbook: str
) -> None:
    groups = ("brokers", "backends", "workers", "scheduler", "dashboard")
    (tmp_path / "hosts.ini").write_text("".join(f"[{group}]\none\n" for group in groups))
    done = played(tmp_path, "-i", "hosts.ini", f"{ROOT}/playbooks/{playbook}.yml", "--list-hosts")
    assert "one" in done.stdout and done.stderr == ""


@pytest.mark.parametrize(
    ("options", "listed"),
    [
        ([], "Check Redis RabbitMQ Unlock"),
        (["--tags", "redis"], "Check Redis Unlock"),
        (["--skip-tags", "redis"], "Check RabbitMQ Unlock"),
        (["--tags", "celery"], "Check Redis RabbitMQ Unlock"),
        (["--tags", "nginx"], ""),
    ],
)
def test_tags_select_the_tasks_of_an_imported_site(tmp_path: Path, options: list[str], listed: str) -> None:
    tasks = {"Check": "Check the model", "Redis": "Set Redis up", "RabbitMQ": "Set the broker up"}
    tasks["Unlock"] = "Record that the host is set up"
    own = [{"import_playbook": "rabbitry.stack.site", "tags": ["celery"]}]
    (tmp_path / "own.yml").write_text(yaml.safe_dump(own))
    configuration = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    said = played(tmp_path, "own.yml", "--list-tasks", *options, **configuration).stdout
    assert [name for name, task in tasks.items() if task in said] == listed.split()
