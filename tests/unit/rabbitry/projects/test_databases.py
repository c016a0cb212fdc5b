"""A new project gets a Redis database without keys, which no project names; others keep their numbers."""

from __future__ import annotations

import json

import pytest

from rabbitry.errors import StackError
from rabbitry.projects import databases
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import recorded
from tests.unit.shared.projects.shared_stack import Shared, shared
from tests.unit.shared.projects.user_machine import here

__all__ = ["here", "shared"]


def test_a_database_with_keys_or_that_code_names_is_not_free(shared: Shared) -> None:
    shared.up(shared.init("shop", 'URL = "redis://localhost/2"'))
    shared.with_keys = {3}
    assert shared.init("blog", "Redis(db=4)").project.db == 5


def test_without_a_free_database_the_message_names_those_with_keys(shared: Shared) -> None:
    shared.up(shared.init("shop"))
    shared.with_keys = set(range(16))
    with pytest.raises(StackError, match=r"no database left for .blog.*the databases 0, 1, 2.* have keys"):
        shared.init("blog")


def test_a_number_from_before_redis_could_be_asked_is_chosen_again_once(shared: Shared, monkeypatch) -> None:
    shop, server = shared.init("shop"), databases.Redis({1, 13}, True, True)
    monkeypatch.setattr(databases, "_of_inventory", lambda environment: server)
    databases.choose_again(shop, None)
    # The tasks of a project with the database 2 would be in 13.
    assert [one.db for one in recorded(shop.state)] == [3]
    shared.up(shop)
    server = databases.Redis({3})
    databases.choose_again(shop, None)
    assert [one.db for one in recorded(shop.state)] == [3]


def test_a_record_of_an_earlier_release_keeps_its_number_and_its_form(shared: Shared) -> None:
    shop = shared.up(shared.init("shop"))
    path = shop.project.record(shop.state)
    before = path.read_bytes()
    assert set(json.loads(before)) == {
        *("schema", "name", "folder", "settings", "db", "ports", "inventory", "checksum")
    }
    shop.project.copy(shop.state).unlink()
    shared.describe(shop)
    shared.with_keys = {1}
    databases.choose_again(shop, Stack.saved(shop.stack))
    assert path.read_bytes() == before


def test_code_that_names_the_database_of_another_project_is_warned_of(shared: Shared, capsys) -> None:
    shared.document = {"default_logins": True}
    shared.up(shared.init("shop"))
    shared.up(shared.init("blog", 'URL = "redis://localhost:6379/1"'))
    assert "names Redis database 1, which the project `shop` has" in "".join(capsys.readouterr())


def test_a_project_does_not_get_the_name_of_somebodys_user_or_virtual_host(shared: Shared) -> None:
    shared.up(shared.init("shop"))
    shared.in_broker = {"users": [{"name": "blog"}], "vhosts": [{"name": "blog2"}]}
    assert shared.init("blog").app() == "blog3"


def test_a_number_is_preferred_whose_database_for_own_keys_is_free_too(shared: Shared) -> None:
    shared.up(shared.init("shop"))
    shared.with_keys = {10}
    assert shared.init("blog").project.db == 3


def test_only_one_project_gets_the_database_that_is_kept_as_the_broker(shared: Shared, monkeypatch) -> None:
    shop, blog = shared.init("shop"), shared.init("blog")
    monkeypatch.setattr(databases, "_of_inventory", lambda _: databases.Redis({0}, True, named=0))
    databases.choose_again(blog, None)
    assert {one.name: one.db for one in recorded(shop.state)} == {"shop": 1, "blog": 0}
