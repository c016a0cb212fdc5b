"""A command that is given a project is for that project, and never widens to the stack."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from rabbitry import report, tasks  # noqa: F401 - it declares the traits of the commands
from rabbitry.ansible import playbooks
from rabbitry.commands.servers.reset import reset
from rabbitry.commands.setup.destroy import destroy
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.hosts import services
from rabbitry.projects import leftovers, scope
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import Project
from tests.unit.shared.stack.stack_document import application, document


@pytest.fixture
def shop(tmp_path: Path) -> Environment:
    """The environment of the project shop, whose stack also has the data of blog, which was taken out."""
    project = Project("shop", str(tmp_path / "shop"), "settings.yml", 1)
    made = Environment("local", tmp_path / "inventory/local.yml", tmp_path, project=project)
    made.prepare()
    made.inventory.parent.mkdir()
    made.inventory.touch()
    (made.state / "secrets/user").mkdir(parents=True)
    for one in (project, replace(project, name="blog", db=2)):
        one.save(made.state)
        (made.state / "secrets/user" / one.name).touch()
    project.copy(made.state).touch()
    made.stack.write_text(json.dumps({**document(), "apps": [application("shop", db=1)]}))
    return made


def test_the_last_project_leaves_the_servers(shop: Environment, monkeypatch: pytest.MonkeyPatch) -> None:
    runs: list[tuple[str, Any]] = []
    monkeypatch.setattr(playbooks, "run", lambda name, _, **options: runs.append((name, options["extra"])))
    destroy(replace(shop, project=None), app="shop", yes=True)
    assert runs == [("site", {"rabbitry_leaves": True, "rabbitry_servers_only": True})]


@pytest.mark.parametrize("all", [True, False])
def test_nothing_is_destroyed_while_dev_runs(shop: Environment, all: bool) -> None:
    with dev_lock.held(shop, "shop"), pytest.raises(StackError, match="while `dev`"):
        destroy(shop, yes=True, all=all)


def test_reset_is_refused_beside_the_kept_data_of_another(shop: Environment) -> None:
    with pytest.raises(StackError, match="would empty the broker of `blog` too") as refused:
        reset(shop, yes=True)
    assert refused.value.hint == "./inv reset --all"


def test_the_hints_of_a_command_for_all_are_for_all(shop: Environment) -> None:
    assert scope.select_environment(shop, is_whole=True).project is None
    said = report.completed("`./inv tasks --failed`, `./inv tasks --app blog`, `./inv destroy`")
    assert said == "`./inv tasks --all --failed`, `./inv tasks --app blog`, `./inv destroy`"


def test_a_part_of_a_name_means_no_service_of_another_project() -> None:
    data = {**document(), "apps": [application(), {**application("wiki"), "workers": []}]}
    stack = Stack.from_data(data)
    with pytest.raises(StackError, match="no service `worker`"):
        services.choose(stack, "worker", "wiki")
    assert services.choose(stack, "stack-worker-math", "wiki")[0][1] == ["stack-worker-math"]


def test_a_deleted_project_leaves_nothing_in_the_state(shop: Environment) -> None:
    for name in ("shop", "blog"):
        for path in (f"client/{name}/data/upload", f"secrets/secret_keys/{name}", f"dev-{name}.json"):
            (shop.state / path).parent.mkdir(parents=True, exist_ok=True)
            (shop.state / path).touch()
    (shop.state / "applications.json").write_text('{"shop": {}, "blog": {}}')
    before = set(shop.state.rglob("*"))
    leftovers.delete(shop, scope.for_project(shop, "blog").project, with_password=True)
    assert set(shop.state.rglob("*")) == {one for one in before if "blog" not in str(one)}
    assert json.loads((shop.state / "applications.json").read_bytes()) == {"shop": {}}
