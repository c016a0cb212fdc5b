"""Which commands a project on found servers has, and what forgetting it leaves."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import NEWEST

from rabbitry.detect.own_settings import OF_DEV
from rabbitry.env import description
from rabbitry.errors import StackError
from rabbitry.found import environment, model, removal
from rabbitry.installation import Link
from rabbitry.stack import machine, project_folder
from rabbitry.stack.project_folder import SETTINGS, Project
from tests.support import repository
from tests.unit.shared.stack.invocations import invocation


@pytest.fixture(autouse=True)
def in_its_folder(found, monkeypatch) -> None:
    model.write(found)
    found.agree(["redis://localhost:6379/0"])
    monkeypatch.setattr(environment, "project_around", lambda: found.folder)


def test_the_project_keeps_its_servers_until_it_is_in_a_stack(found) -> None:
    assert environment.for_command(invocation("status", all=True)).state == found.state
    with pytest.raises(StackError, match="`dead-letters` needs a stack"):
        environment.for_command(invocation("dead_letters"))
    link = Link(found.folder, machine.own_folder(), "local", "shop")
    project = Project("shop", str(found.folder), str(SETTINGS), 1)
    link.state.mkdir(parents=True)
    project.save(link.state)
    project_folder.write_link(link)
    assert environment.for_command(invocation("up")) is None and environment.for_command(invocation("call"))
    project.copy(link.state).touch()
    assert environment.for_command(invocation("call")) is None


def test_no_hint_about_a_server_leads_to_up(found) -> None:
    assert found.with_option("./inv up   # says what the administrator must do").startswith("./inv dev ")
    assert found.with_option("./inv init && ./inv up") == "./inv init && ./inv up"


def test_destroy_leaves_nothing_of_an_unedited_project(found) -> None:
    with pytest.raises(StackError, match="nothing was removed"):
        removal.destroy(found)
    removal.destroy(found, yes=True)
    assert not machine.own_folder().exists() and not list(found.folder.iterdir())


def test_settings_and_data_of_the_user_stay(found) -> None:
    data = found.records.with_name("data")
    data.mkdir()
    (data / "shop.sqlite3").touch()
    (found.folder / SETTINGS).write_text(f"{OF_DEV}stack_app_module: shop\n")
    removal.destroy(found, yes=True)
    assert [path for path in found.root.rglob("*") if path.is_file()] == [data / "shop.sqlite3"]
    assert (found.folder / SETTINGS).exists() and environment.for_command(invocation("status")) is None


def test_only_a_project_with_settings_starts_ansible(found, monkeypatch) -> None:
    def play(*_: object) -> None:
        raise StackError("played")

    monkeypatch.setattr(description, "play", play)
    described = description.describe(found, found.app())
    assert (described.lib / "rabbitry_call.py").exists()
    assert described.variables["RABBITRY_RECORDS"] == str(found.records)
    assert repository.load("roles/celery_app/defaults/main.yml")["celery_app_set"] == NEWEST
    (found.folder / SETTINGS).write_text("stack_app_module: shop\n")
    with pytest.raises(StackError, match="played"):
        description.describe(found, found.app())
