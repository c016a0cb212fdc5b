"""A project whose `up` has failed loses nothing by the commands of another, and each removal is named."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.ledgers import AllLedgers
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall import by_ledgers
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.no_longer_declared import (
    kept_redis_users,
    left_alone,
)

from rabbitry.errors import StackError
from rabbitry.projects import membership
from rabbitry.stack import absent
from tests.unit.shared.hosts.placement import directory, file
from tests.unit.shared.hosts.removal_site import site
from tests.unit.shared.projects.shared_stack import Shared, shared
from tests.unit.shared.projects.user_machine import here
from tests.unit.shared.stack import stack_document

__all__ = ["here", "shared", "site"]

SHOP = ["celery_app-shop", "celery_worker-shop"]


@pytest.mark.parametrize("reached", ["preflight", "import", "start"])
def test_a_failed_up_records_as_much_as_it_has_done(shared: Shared, reached: str) -> None:
    shop = shared.init("shop")
    with pytest.raises(StackError), membership.joining(shop):
        if reached != "preflight":
            absent.begin_change(shop)
        if reached == "start":
            shared.describe(shop, "shop")
        raise StackError("it fails")
    assert shop.project.copy(shop.state).exists() == (reached == "start")
    assert left_alone(SHOP, [], shop.state, "blog") == ([] if reached == "preflight" else SHOP)
    shared.up(shop)
    assert left_alone(SHOP, [], shop.state, "blog") == []


@pytest.mark.parametrize(
    ("module", "source", "is_said"), [("sample", "", True), ("sample", "/srv/own", False), ("own", "", False)]
)
def test_the_sample_is_named_before_a_project_replaces_it(
    shared, monkeypatch, capsys, module, source, is_said
):
    shop = shared.init("shop")
    shared.document = {"apps": [{**stack_document.application(), "module": module}]}
    shared.describe(shop)
    listed = {"_meta": {"hostvars": {"localhost": {"stack_app_source": source}}}}
    monkeypatch.setattr(membership.inventory, "listed", lambda _: listed)
    with pytest.raises(StackError), membership.joining(shop):
        assert ("`shop` replaces the sample" in capsys.readouterr().err) == is_said
        raise StackError("it fails")


def test_only_a_run_for_a_project_removes_it(shared: Shared) -> None:
    shop, _ = shared.init("shop"), shared.init("blog")
    owners = [*SHOP, "celery_app", "watch"]
    assert [left_alone(owners, owners, shop.state, name) for name in ("blog", "", "shop")] == [SHOP, SHOP, []]
    shop.project.record(shop.state).unlink()
    assert [left_alone(owners, owners, shop.state, name) for name in ("blog", "")] == [SHOP, []]


def test_a_project_that_is_left_alone_keeps_its_redis_user() -> None:
    shop, shop2, blog = (f"user rabbitry-{name} on #1" for name in ("shop", "shop2", "blog"))
    assert kept_redis_users([shop, shop2, blog], SHOP, f"{blog}\n") == f"{shop}\n"
    # Redis does not start with two lines for a user.
    assert kept_redis_users([shop], SHOP, "user rabbitry-shop on #2\n") == ""
    assert kept_redis_users([shop], [], "") == ""


def test_a_database_is_not_taken_for_unused_when_its_users_cannot_be_read(shared: Shared) -> None:
    shop = shared.up(shared.init("shop"))
    (shop.state / "applications.json").write_text("{")
    with pytest.raises(StackError, match=r"applications\.json` cannot be read"):
        shared.delete(shop)
    assert not shared.deleted


def test_what_is_removed_is_named_with_its_owner(site) -> None:
    site.record("service", "stack-worker-shop-default", owner=SHOP[1], created=True)
    site.place(directories=[directory(site.root / "shop")], files=[file(site.root / "shop/a")])
    retirement = by_ledgers.Retirement(AllLedgers(site.ledger, [SHOP[1], "test"]), site.manager, (), True)
    by_ledgers.depart(retirement)
    first, second = by_ledgers.told(retirement)
    assert first.startswith("`shop` on ") and first.endswith(": would remove stack-worker-shop-default")
    assert second.endswith(f": would remove {site.root}/shop")
