"""A project's removal deletes only what is that project's alone, and can run again after a failure."""

from __future__ import annotations

import json

import pytest

from rabbitry.ansible import playbooks
from rabbitry.errors import StackError
from rabbitry.projects import leftovers, removal
from rabbitry.stack.project_folder import recorded
from tests.unit.shared.projects.shared_stack import Shared, shared
from tests.unit.shared.projects.user_machine import here

__all__ = ["here", "shared"]

ALL = [1, "/api/vhosts/shop", "/api/users/shop"]


def test_what_is_the_projects_alone_is_deleted(shared: Shared) -> None:
    shop = shared.up(shared.init("shop", 'URL = "redis://localhost/0"'))
    shared.up(shared.init("blog"))
    shared.permissions = [{"vhost": "shop", "user": user} for user in ("shop", "admin", "monitor")]
    shared.delete(shop)
    assert shared.deleted == ALL


@pytest.mark.parametrize(("used", "more"), [("9", [9]), ("5", [])])
def test_the_database_for_its_own_keys_goes_if_it_has_used_that(
    shared: Shared, used: str, more: list
) -> None:
    shop = shared.up(shared.init("shop"))
    report = {"project": {"addresses": [{"kind": "Redis", "is_of_stack": True, "database": used}]}}
    (shop.state / "applications.json").write_text(json.dumps({"shop": {"report": report}}))
    shared.delete(shop)
    assert shared.deleted == [*ALL, *more]


@pytest.mark.parametrize(("service", "deleted"), [("redis-server", ALL[1:]), ("rabbitmq-server", ALL[:1])])
def test_nothing_is_deleted_on_a_managed_server(shared: Shared, capsys, service: str, deleted: list) -> None:
    shared.document = {"managed": [service]}
    shared.delete(shared.up(shared.init("shop")))
    assert shared.deleted == deleted and "its server is a managed one" in capsys.readouterr().out


def test_a_database_stays_that_another_project_has_named_since(shared: Shared, capsys) -> None:
    shop = shared.up(shared.init("shop"))
    shared.init("blog")
    (shared.here.home / "blog/.env").write_text("BROKER=redis://localhost:6379/1\n")
    shared.delete(shop)
    assert shared.deleted == ALL[1:]
    assert capsys.readouterr().out.count("Redis database 1: it is also used by `blog`") == 2


def test_a_virtual_host_that_somebody_else_uses_stays(shared: Shared) -> None:
    shared.permissions, staying = [{"vhost": "shop", "user": "ann"}], ALL[1]
    shared.delete(shared.up(shared.init("shop")))
    assert shared.deleted == [one for one in ALL if one != staying]


@pytest.mark.parametrize(
    ("module", "step"),
    [
        (playbooks, "run"),
        (removal, "_delete_in_servers"),
        (removal, "_delete_directories"),
        (leftovers, "_leave_out"),
    ],
)
@pytest.mark.parametrize("error", [StackError("it has failed"), KeyboardInterrupt()])
def test_a_removal_that_fails_after_a_step_is_finished(
    shared: Shared, monkeypatch, module, step, error
) -> None:
    shop, real = shared.up(shared.init("shop")), getattr(module, step)

    def fail(*values, **options):
        real(*values, **options)
        raise error

    with monkeypatch.context() as patch, pytest.raises(type(error)):
        patch.setattr(module, step, fail)
        shared.delete(shop)
    shared.delete(shop)
    assert len(shared.runs) == (2 if module is playbooks else 1)
    assert set(shared.deleted) == set(ALL) and not recorded(shop.state)
    assert not list(shop.state.rglob("*shop*"))
