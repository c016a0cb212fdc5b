"""A host gets an application's files only when its module asks for them."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import connection_loader
from ansible_collections.rabbitry.stack.plugins.action.release import ActionModule
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive


class Action(ActionModule):
    """An action on this machine, whose module unpacks what it gets, and asks for it until then."""

    def __init__(self, target: Path, earlier: list[str]) -> None:
        context = PlayContext()
        connection = connection_loader.get("local", context)
        connection.set_options()
        connection._shell.set_options()
        task = SimpleNamespace(async_val=0, check_mode=False, delegate_to=None)
        super().__init__(task, connection, context, DataLoader(), None, None)
        self.target, self.earlier = target, earlier
        self.calls: list[dict[str, Any]] = []

    def run_module(self, name: str, module_args: dict[str, Any], task_vars: Any) -> dict[str, Any]:
        self.calls.append(dict(module_args))
        if "archive" in module_args:
            archive.unpack(archive.entries_in(Path(module_args["archive"])), self.target)
        elif module_args["digest"] not in self.earlier:
            return {"needed": True, "offer": "", "earlier": self.earlier}
        return {"digest": module_args["digest"]}


@pytest.fixture
def source(tmp_path: Path) -> Path:
    (tmp_path / "app").mkdir()
    (tmp_path / "app/shop.py").write_text("app = 1\n")
    return tmp_path / "app"


def test_the_files_come_with_a_second_call(source: Path, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))
    action = Action(tmp_path / "unpacked", ["another"])
    action._connection._shell.set_option("remote_tmp", str(tmp_path / "remote"))
    assert "needed" not in action._install(source, {}, {})
    first, second = action.calls
    assert "archive" not in first and second["archive"].startswith(str(tmp_path / "remote"))
    assert (tmp_path / "unpacked/shop.py").read_text() == "app = 1\n"
    action.cleanup()
    assert not list((tmp_path / "remote").iterdir())


def test_a_release_keeps_the_name_that_1_3_gave_it_and_nothing_is_sent(source: Path, tmp_path: Path) -> None:
    name = archive.digest(archive.read(source))
    action = Action(tmp_path / "unpacked", [name])
    assert action._install(source, {}, {}) == {"digest": name} and not action.target.exists()
