"""The roles' rules for the servers' directories reach all of the stack's files there, and no others."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_rules import Owners, Tree
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_walk import Walk
from ansible_collections.rabbitry.stack.plugins.plugin_utils.server_settings import redis_files
from jinja2.nativetypes import NativeEnvironment

from tests.support.repository import load

OURS = ("dump.rdb", "node.conf", "appendonlydir/appendonly.aof.1.incr.aof", "sentinel/state.conf")
THEIRS = ("dump-blog.rdb", "blog/dump.rdb")


def rendered(value: Any, variables: dict[str, Any]) -> Any:
    if isinstance(value, dict):
        return {key: rendered(one, variables) for key, one in value.items()}
    if isinstance(value, list):
        return [rendered(one, variables) for one in value]
    return NativeEnvironment().from_string(value).render(variables) if "{{" in str(value) else value


def make(folder: Path, *names: str) -> None:
    for name in names:
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).parent.chmod(0o755)
        (folder / name).touch()
        (folder / name).chmod(0o644)


def test_the_stacks_files_get_owner_and_mode_and_others_keep_theirs(tmp_path: Path) -> None:
    make(tmp_path, *OURS, *THEIRS)
    role = load("roles/redis/vars/main/names.yml")
    variables = {"__redis_data_dir": str(tmp_path), "__redis_user": "daemon", "__redis_group": "daemon"}
    (options,) = rendered(role["__redis_trees"], {**variables, "__redis_data_files": redis_files({}, True)})
    wanted = {one.path: one.after for one in Walk(Tree.from_options(options), Owners())}
    assert wanted == {
        **{str(tmp_path / name): "daemon:daemon 0640" for name in OURS},
        **{str(tmp_path / name): "daemon:daemon 0750" for name in (".", "appendonlydir", "sentinel")},
    }


@pytest.mark.parametrize(
    ("directory", "ours"),
    [
        (
            "__rabbitmq_home",
            {".erlang.cookie": "0600", "mnesia/rabbit@web1.pid": "0640", "mnesia": "0750"},
        ),
        ("__rabbitmq_log_dir", {"rabbit@web1.log.1": "0640", "log/crash.log": "0640", "log": "0750"}),
    ],
)
def test_the_same_holds_for_the_home_and_the_logs_of_rabbitmq(tmp_path, directory, ours) -> None:
    make(tmp_path, *(name for name in ours if "." in name), "notes.txt", "export/users.json")
    role = load("roles/rabbitmq/vars/main/names.yml")
    variables = {"__rabbitmq_user": "daemon", "__rabbitmq_group": "daemon"}
    (tree,) = (one for one in role["__rabbitmq_trees"] if one["path"] == f"{{{{ {directory} }}}}")
    options = rendered(tree, {**variables, directory: str(tmp_path)})
    wanted = {one.path: one.after for one in Walk(Tree.from_options(options), Owners())}
    assert wanted == {
        str(tmp_path / name): f"daemon:daemon {mode}" for name, mode in {".": "0755", **ours}.items()
    }
