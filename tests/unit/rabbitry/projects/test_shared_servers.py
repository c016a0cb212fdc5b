"""A change of the logins is done when every application still logs in."""

from __future__ import annotations

import json

import pytest

from rabbitry import report
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.projects import shared_servers, uses
from rabbitry.stack.environment import Environment
from tests.unit.shared.projects.shared_stack import Shared, shared
from tests.unit.shared.projects.user_machine import here
from tests.unit.shared.stack import stack_document

__all__ = ["here", "shared"]

ON, REFUSED = {"stack_default_logins": "true"}, {"$REDIS_HOST": "AUTH called without any password"}


@pytest.fixture
def blog(shared: Shared) -> Environment:
    shared.up(shared.init("shop"))
    return shared.up(shared.init("blog"))


@pytest.fixture
def refusals(monkeypatch) -> dict:
    """{application: what its logins end with}; an application that is asked is added."""
    found = {}
    monkeypatch.setattr(
        shared_servers, "_try_in_release", lambda environment, stack: found.setdefault(stack.app.name, {})
    )
    return found


def run(environment: Environment, in_use: dict, error: BaseException | None = None) -> None:
    with report.progress() as progress, shared_servers.changing(environment, progress):
        environment.in_use.write_text(json.dumps(in_use))
        if error:
            raise error


def test_only_a_change_asks_the_applications(shared: Shared, blog: Environment, refusals: dict) -> None:
    run(blog, {})
    assert not refusals
    run(blog, ON)
    assert set(refusals) == {"shop", "blog"} and not shared.runs
    assert not list(blog.state.glob("unfinished-*"))


@pytest.mark.parametrize("is_interrupted", [False, True])
def test_the_default_logins_are_undone(shared: Shared, blog: Environment, refusals, is_interrupted) -> None:
    refusals["shop"] = REFUSED
    if is_interrupted:
        with pytest.raises(KeyboardInterrupt):
            run(blog, ON, KeyboardInterrupt())
    with pytest.raises(StackError, match="are off again, because `shop` could not log in"):
        run(blog, ON)
    assert [extra["stack_default_logins"] for extra in shared.runs] == [False]


def test_a_new_password_is_not_done_until_all_log_in(blog: Environment, refusals: dict) -> None:
    refusals["shop"] = REFUSED
    for _ in range(2):
        with pytest.raises(StackError, match="incomplete: `shop` cannot log in"):
            run(blog, {"redis": "new"})
    refusals.clear()
    run(blog, {"redis": "new"})


def test_an_address_that_never_worked_stops_no_change(blog: Environment, refusals, monkeypatch) -> None:
    refusals["shop"] = REFUSED
    monkeypatch.setattr(uses, "imported", lambda *_: [{"name": "$REDIS_HOST", "error": "refused"}])
    run(blog, ON)


def test_another_projects_dev_is_not_locked_out(shared: Shared, blog, refusals, monkeypatch) -> None:
    apps = [{**stack_document.application(name), "servers_only": True} for name in ("shop", "blog")]
    shared.document = {"default_logins": True, "apps": apps}
    shared.describe(blog)
    monkeypatch.setattr(dev_lock, "holder", lambda environment, app: 77)
    monkeypatch.setattr(uses, "addresses_under_dev", lambda *_: ["redis://:word@127.0.0.1:6379/1"])
    with pytest.raises(StackError, match="because `shop` could not") as refused:
        run(blog, ON)
    assert refused.value.more[0].hint.startswith("kill 77")
