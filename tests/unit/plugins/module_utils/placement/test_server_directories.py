"""The roles' rules for the servers' directories reach all of the stack's files there, and no others."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_rules import Owners, Tree
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_walk import Walk
from jinja2.nativetypes import NativeEnvironment

from tests.support.repository import load

OURS = ("dump.rdb", "node.conf", "appendonlydir/appendonly.aof.1.incr.aof", "sentinel/state.conf")
THEIRS = ("dump-blog.rdb", "blog/dump.rdb")


def rendered(value: Any, variables: dict[str, Any]) -> Any:
    if isinstance(value, dict):
        return {key: rendered(one, variables) for key, one in value.items()}
    if isinstance(value, list):
        return [rendered(one, variables) for one in value]
    environment = NativeEnvironment()
    environment.filters["combine"] = lambda first, second: first | second
    return environment.from_string(value).render(variables) if "{{" in str(value) else value


def make(folder: Path, *names: str) -> None:
    for name in names:
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).parent.chmod(0o755)
        (folder / name).touch()
        (folder / name).chmod(0o644)


def test_the_stacks_files_get_owner_and_mode_and_others_keep_theirs(tmp_path: Path) -> None:
    make(tmp_path, *OURS, *THEIRS)
    role = load("roles/redis/vars/main.yml")
    variables = {"__redis_data": str(tmp_path), "__redis_user": "daemon", "__redis_group": "daemon"}
    variables |= {"__redis_own_file": rendered(role["__redis_own_file"], variables), "redis_settings": {}}
    variables["__redis_data_files"] = rendered(role["__redis_data_files"], variables)
    (options,) = rendered(role["__redis_trees"], variables)
    wanted = {one.path: one.after for one in Walk(Tree.from_options(options), Owners())}
    assert wanted == {
        **{str(tmp_path / name): "daemon:daemon 0640" for name in OURS},
        **{str(tmp_path / name): "daemon:daemon 0750" for name in (".", "appendonlydir", "sentinel")},
    }


@pytest.mark.parametrize(
    ("trees", "ours"),
    [
        (
            "__rabbitmq_home_trees",
            {".erlang.cookie": "0600", "mnesia/rabbit@web1.pid": "0640", "mnesia": "0750"},
        ),
        ("__rabbitmq_trees", {"rabbit@web1.log.1": "0640", "log/crash.log": "0640", "log": "0750"}),
    ],
)
def test_the_same_holds_for_the_home_and_the_logs_of_rabbitmq(tmp_path, trees, ours) -> None:
    make(tmp_path, *(name for name in ours if "." in name), "notes.txt", "export/users.json")
    role = load("roles/rabbitmq/vars/main.yml")
    variables = {"__rabbitmq_user": "daemon", "__rabbitmq_group": "daemon"}
    variables |= dict.fromkeys(("__rabbitmq_home", "__rabbitmq_log"), str(tmp_path))
    for name in ("__rabbitmq_own_file", "__rabbitmq_own_log", "__rabbitmq_by_root"):
        variables[name] = rendered(role[name], variables)
    (options,) = (one for one in rendered(role[trees], variables) if one["path"] == str(tmp_path))
    wanted = {one.path: one.after for one in Walk(Tree.from_options(options), Owners())}
    assert wanted == {
        str(tmp_path / name): f"daemon:daemon {mode}" for name, mode in {".": "0755", **ours}.items()
    }
