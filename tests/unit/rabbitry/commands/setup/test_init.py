"""`init` and `new app` add a project to the machine's stack, and commands in its folder mean that project."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.plugin_utils.controller_files import controller_files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS

from rabbitry import installation, report
from rabbitry.ansible import inventory, playbooks
from rabbitry.commands.setup import destroy
from rabbitry.commands.setup.new import new
from rabbitry.errors import StackError
from rabbitry.hosts import guard, services
from rabbitry.stack import machine
from rabbitry.stack.environment import Environment, find, find_or_machines, plain
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import SETTINGS, recorded
from tests.unit.shared.projects.user_machine import Machine, here
from tests.unit.shared.stack.invocations import invocation

__all__ = ["here"]


def test_a_project_gets_its_settings_and_the_stack_a_folder_elsewhere(here: Machine) -> None:
    shop = here.project("My Shop")
    (shop / "docs").mkdir()
    here.init(shop)
    environment = here.at(shop / "docs")
    assert (environment.root, environment.app(), environment.app("blog")) == (here.own, "my-shop", "blog")
    assert environment.option == "" and shop / SETTINGS in environment.inventory_files
    assert yaml.safe_load((shop / SETTINGS).read_text())["stack_app_module"] == "tasks"
    assert (shop / SETTINGS).stat().st_mode & 0o077 == 0 and (
        shop / ".rabbitry/.gitignore"
    ).read_text() == "*\n"
    assert set(re.findall(r"(stack_\w+):", (shop / SETTINGS).read_text())) <= set(DECISIONS.values())
    assert not (shop / "inventory").exists() and not (shop / ".gitignore").exists()


def test_a_second_init_changes_nothing_also_in_a_package_or_after_git_clean(here: Machine) -> None:
    shop = here.project("shop")
    (shop / "package").mkdir()
    (shop / "package/__init__.py").touch()
    first = here.init(shop / "package")
    edited = 'stack_app_source: "{{ project_folder }}"\nstack_app_module: mine\n'
    (shop / SETTINGS).write_text(edited)
    assert here.init(shop) == first and (shop / SETTINGS).read_text() == edited
    (shop / SETTINGS).unlink()
    assert here.init(shop) == first and "stack_app_module: tasks" in (shop / SETTINGS).read_text()
    shutil.rmtree(shop / ".rabbitry")
    assert here.init(shop) == first and len(recorded(first.state)) == 1


@pytest.mark.parametrize("files", [{}, {"requirements.txt": "ansible\n"}, {"README.md": "celery"}])
def test_a_folder_without_celery_is_a_teams(here: Machine, files: dict[str, str]) -> None:
    here.init(here.project("shop"))
    folder = here.home / "shop/infra"
    folder.mkdir()
    if files:
        folder = folder.rename(here.home / "infra")
    for name, text in files.items():
        (folder / name).write_text(text)
    environment = here.init(folder)
    assert (environment.root, environment.project) == (folder, None)


@pytest.mark.parametrize("inside", ["docs/index.md", "scripts/tool.py", "src/shop/__init__.py"])
def test_the_first_init_finds_the_project_from_a_subfolder(here: Machine, inside: str) -> None:
    path = here.project("shop") / inside
    path.parent.mkdir(parents=True)
    path.touch()
    assert here.init(path.parent).project.folder == str(here.home / "shop")


def test_two_checkouts_get_other_names_databases_and_ports(here: Machine) -> None:
    first = here.project("one/shop", "web: gunicorn web:app\n")
    one = here.init(first).project
    second = shutil.copytree(first, here.home / "two/shop")
    with pytest.raises(StackError, match="is not the folder of the project `shop`"):
        here.at(second)
    two = here.init(second).project
    assert [(each.name, each.db, each.ports) for each in (one, two)] == [
        ("shop", 1, {"8000": 8000}),
        ("shop2", 2, {"8000": 8100}),
    ]
    assert here.at(first).project == one


def test_a_folder_that_was_moved_is_the_same_project(here: Machine) -> None:
    shop = here.project("shop")
    here.init(shop)
    moved = here.at(shop.rename(here.home / "store")).project
    assert (moved.name, moved.settings_file) == ("shop", here.home / "store" / SETTINGS)


@pytest.mark.parametrize(("folder", "name"), [("app", "app2"), ("2024", "project"), ("x" * 40, "x" * 24)])
def test_any_folder_gives_a_valid_name(here: Machine, folder: str, name: str) -> None:
    assert here.init(here.project(folder)).app() == name


def test_the_sixteenth_project_is_refused_before_anything_is_written(here: Machine) -> None:
    for number in range(15):
        here.init(here.project(f"p{number}"))
    with pytest.raises(StackError, match="no database left") as refused:
        here.init(here.project("last"))
    assert not (here.home / "last/.rabbitry").exists()
    Path(re.fullmatch(r"rm (\S+) +# `p0` was never set up.*", refused.value.hint)[1]).unlink()
    assert here.init(here.home / "last").project.db == 1


def test_no_project_that_is_set_up_is_proposed_for_deletion(here: Machine) -> None:
    for number in range(15):
        environment = here.init(here.project(f"p{number}"))
        environment.project.copy(environment.state).touch()
    with pytest.raises(StackError, match="no database left") as refused:
        here.init(here.project("last"))
    assert "no longer need" in refused.value.hint and "p0" not in refused.value.hint


def test_a_port_that_is_only_reserved_names_its_project(here: Machine, capsys) -> None:
    for name in ("shop", "blog"):
        here.init(here.project(name, "web: gunicorn web:app\n"))
    assert "8100 on this machine, since the settings' 8000 is reserved for `shop`" in capsys.readouterr().out


@pytest.mark.parametrize("options", [{}, {"env": "prod", "host": ["deploy@web1.example.org"]}])
@pytest.mark.parametrize("text", ["stack_workers: [\n", "stack_app_source: .\n\ta: b\n", "- a\n"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_settings_that_are_not_valid_yaml_are_refused(here: Machine, options, text, encoding) -> None:
    settings = here.project("shop") / SETTINGS
    settings.parent.mkdir()
    settings.write_text(text, encoding)
    with pytest.raises(StackError, match=r"settings\.yml.*line"):
        here.init(here.home / "shop", **options)
    assert [*settings.parent.iterdir()] == [settings] and settings.read_text(encoding) == text
    assert not here.own.exists()


def test_the_stack_of_a_teams_folder_is_joined_there(here: Machine) -> None:
    team = here.team()
    assert here.init(here.project("shop")).root == team and not here.own.exists()
    assert here.at(team).project is None


def test_a_project_replaces_no_stack_that_came_after_its_init(here: Machine, monkeypatch) -> None:
    shop = here.project("shop")
    early, team = here.init(shop), here.team()
    monkeypatch.setattr(guard, "is_local", lambda environment: True)
    with pytest.raises(StackError, match=f"was set up from `{team}` in the meantime"):
        guard.check(early, invocation("up"))
    guard.check(here.init(shop), invocation("up"))
    assert here.at(shop).root == team


def test_a_project_may_lie_in_a_teams_folder_which_stays_one(here: Machine) -> None:
    team = here.team()
    (team / "requirements.txt").write_text("celery\n")
    assert here.init(here.project("infra/shop")).app() == "shop"
    assert here.init(team).project is None and not (team / ".rabbitry").exists()


def test_another_environment_is_joined_only_by_its_name(here: Machine) -> None:
    here.team("prod")
    shop = here.project("shop")
    with pytest.raises(StackError, match="environment `prod`, which may be in production"):
        here.init(shop)
    assert not (shop / ".rabbitry").exists()
    environment = here.init(shop, join="prod")
    assert (environment.name, environment.app(), environment.option) == ("prod", "shop", "")


@pytest.mark.parametrize("state", [None, Path("/gone/.state/local")])
def test_a_stack_of_an_unknown_folder_is_not_replaced_unasked(here: Machine, state: Path | None) -> None:
    here.stack, shop = machine.Found("local", state), here.project("shop")
    with pytest.raises(StackError, match="has a stack that was set up from"):
        here.init(shop)
    assert here.init(shop, join="local").root == here.own


def test_new_adds_the_project_until_its_inventory_names_other_hosts(here: Machine) -> None:
    team, shop = here.team(), here.project("shop")
    new("app shop", str(shop), team)
    environment = here.at(team, "shop")
    assert (environment.name, environment.app(), environment.option) == ("local", "shop", " --env shop")
    assert not (shop / ".rabbitry").exists()
    here.up(environment, "shop")
    assert here.at(shop) == environment
    hosts = team / "inventory/shop.yml"
    hosts.write_text(hosts.read_text().replace("localhost:", "web1:"))
    assert here.at(team, "shop") == plain("shop", team)
    with pytest.raises(StackError):
        here.at(shop)


def test_after_destroy_an_environment_from_new_has_the_machine_for_itself(here: Machine) -> None:
    team = here.team()
    new("app shop", str(here.project("shop")), team)
    plain("local", team).in_use.unlink()
    assert here.at(team, "shop") == plain("shop", team)


def test_an_environment_from_new_may_still_have_containers_of_its_own(here: Machine) -> None:
    team = here.team()
    new("app shop", str(here.project("shop")), team)
    assert [find("shop", root=team, on=on).name for on in ("hosts", "compose")] == ["local", "shop"]
    with (team / "inventory/group_vars/shop.yml").open("a") as variables:
        variables.write("stack_amqp_port: 5673\n")
    assert here.at(team, "shop") == plain("shop", team)


def test_new_joins_neither_production_nor_a_project_twice(here: Machine) -> None:
    team, shop = here.team("prod"), here.project("shop")
    new("app blog", str(shop), team)
    assert here.at(team, "blog").name == "blog"
    new("app shop", str(shop), team, join="prod")
    assert here.at(team, "shop").name == "prod"
    new("app staging", str(shop), team)
    assert [one.name for one in recorded(plain("prod", team).state)] == ["shop"]


@pytest.fixture
def two(here: Machine) -> Environment:
    """The project blog, in a stack that also has shop."""
    here.up(here.init(here.project("shop")), "shop")
    blog = here.init(here.project("blog"))
    here.up(blog, "shop", "blog")
    return blog


def test_a_service_is_the_projects_own_if_it_has_such_a_one(two: Environment) -> None:
    stack = Stack.load(two.stack)
    for wanted, names in (("worker", ["stack-worker-blog"]), ("redis", ["redis-server"])):
        assert services.choose(stack, wanted, "blog")[0][1] == names


def test_a_backup_has_the_records_and_does_not_claim_that_the_projects_are_set_up(two: Environment) -> None:
    packed = json.loads(controller_files(str(two.inventory), [], str(two.state)))
    assert [one["path"] for one in packed["state"]] == ["projects/blog.json", "projects/shop.json"]


def test_another_folder_may_not_remove_the_projects(here: Machine, two: Environment, monkeypatch) -> None:
    (here.home / "more").mkdir()
    monkeypatch.setattr(guard, "is_local", lambda environment: True)
    with pytest.raises(StackError, match="has the projects `shop`, `blog`"):
        guard.check(here.init(here.home / "more"), invocation("up"))
    guard.check(two, invocation("up"))


def test_destroy_in_a_project_asks_and_removes_only_that(two: Environment, monkeypatch, capsys) -> None:
    runs = []
    monkeypatch.setattr(playbooks, "run", lambda playbook, *_, **more: runs.append((playbook, more["extra"])))
    monkeypatch.setattr(report, "confirm", lambda question: False)
    with pytest.raises(StackError, match="nothing was removed"):
        destroy.destroy(two)
    assert not runs and "goes on      `shop`" in capsys.readouterr().out
    destroy.destroy(two, yes=True)
    assert runs == [("site", {"rabbitry_leaves": True})]
    assert [one.copy(two.state).exists() for one in recorded(two.state)] == [True, False]


def test_the_machines_stack_is_found_from_any_folder_but_a_teams(here: Machine, monkeypatch) -> None:
    monkeypatch.setattr("rabbitry.stack.environment.IS_INSTALLED", True)
    shop = here.project("shop")
    here.up(here.init(shop), "shop")
    (shop / installation.LINK).unlink()
    for folder in (shop, here.home):
        monkeypatch.chdir(folder)
        assert find_or_machines(root=folder) == plain("local", here.own)
    with pytest.raises(StackError):
        find_or_machines("prod", root=here.home)
    team = here.team("prod")
    with pytest.raises(StackError):
        find_or_machines("staging", root=here.home)
    assert find_or_machines("prod", root=here.home) == plain("prod", team)
    (team / "inventory/local.yml").unlink()
    monkeypatch.chdir(team)
    with pytest.raises(StackError, match="no environment `local`"):
        find_or_machines(root=team)


def test_a_project_stays_when_its_removal_is_refused(two: Environment, monkeypatch) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise StackError("sudo has refused")

    monkeypatch.setattr(playbooks, "run", refuse)
    with pytest.raises(StackError, match="sudo has refused"):
        destroy.destroy(two, yes=True)
    assert two.project.copy(two.state).exists()


def test_no_variable_for_ansible_overrides_one_of_compose(two: Environment) -> None:
    of_compose = re.findall(
        r"\$\{(RABBITRY_\w+)", (installation.PRODUCT / "compose/compose.yaml").read_text()
    )
    assert of_compose and not set(of_compose) & set(inventory.variables(two))
