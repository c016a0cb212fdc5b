"""Each part of a backup goes to the project that had it, or is left out with a line."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.servers import database

from rabbitry.backup.archive import open_backup
from rabbitry.backup.redis_keys import Saved
from rabbitry.backup.shares import Shares, recorded_owners
from rabbitry.stack.owners import Owner
from tests.unit.shared.stack.backups import written


def owners(**databases: int) -> list[Owner]:
    return [Owner(name, db, name, name) for name, db in databases.items()]


def shares(then: list[Owner], now: list[Owner], only: str = "", answers: list[bool] | None = None) -> Shares:
    projects = [one.name for one in now if one.name != "app"]
    return Shares(then, now, projects, only, lambda question: (answers or []).pop())


def moved(given: Shares, *databases: int) -> dict[int, int]:
    """{database in the backup: the one that gets its keys}."""
    saved = [Saved(db, b"%d" % db, 0, b"") for db in databases * 2]
    return {int(one.name): one.db for one in given.keys(saved)}


def definitions(*names: str) -> dict[str, list[dict[str, str]]]:
    return {
        "vhosts": [{"name": name} for name in names],
        "users": [{"name": name} for name in names],
        "permissions": [{"vhost": name, "user": user} for name in names for user in names],
        "queues": [{"vhost": name, "name": "celery"} for name in names],
    }


def test_a_deleted_project_s_keys_do_not_go_to_the_one_that_has_its_database_now() -> None:
    given = shares(owners(shop=1, blog=2), owners(shop=1, wiki=2))
    assert moved(given, 1, 2, 9) == {1: 1, 9: 9}
    assert [*given.remarks("")] == [
        "left out: all of `blog`, which the stack does not have; add it, and restore again"
    ]


@pytest.mark.parametrize(("only", "expected"), [("shop", {}), ("", {1: 1})])
def test_a_database_that_another_project_uses_too_is_restored_only_for_all(only: str, expected: dict) -> None:
    given = shares(owners(shop=1, blog=2), owners(shop=1, blog=2), only)
    for name in ("shop", "blog"):
        given.uses.add(name, [database(1)])
    assert moved(given, 1) == expected
    assert ("which is also used by `blog`" in "".join(given.remarks(""))) == bool(only)


def test_keys_follow_their_project_to_another_database() -> None:
    assert moved(shares(owners(shop=1, blog=2), owners(blog=1, shop=2)), 1, 2) == {1: 2, 2: 1}


def test_for_one_project_only_its_own_is_restored() -> None:
    given = shares(owners(shop=1, blog=2), owners(shop=1, blog=2), "blog")
    assert moved(given, 1, 2, 9) == {2: 2} and given.takes("blog") and not given.takes("shop")
    taken = given.definitions(definitions("shop", "blog", "by_hand"), {})
    assert {kind: some for kind, some in taken.items() if some} == definitions("blog")
    assert [*given.remarks("again")] == ["only `blog` is restored; for `shop` too: again --all"]


def test_a_deleted_project_s_virtual_host_and_user_stay_deleted() -> None:
    taken = shares(owners(shop=1, blog=2), owners(shop=1)).definitions(
        definitions("shop", "blog", "mine"), {}
    )
    assert {kind: some for kind, some in taken.items() if some} == definitions("shop", "mine")


def test_a_virtual_host_that_another_project_has_now_is_left_out() -> None:
    given = shares(owners(shop=1), [Owner("shop", 1, "store", "shop"), Owner("wiki", 2, "shop", "wiki")])
    assert given.definitions(definitions("shop"), {})["queues"] == []
    assert [*given.remarks("")] == ["left out: the virtual host `shop` of `shop`, which `wiki` has now"]


@pytest.mark.parametrize("answer", [True, False])
def test_a_project_s_database_of_an_unknown_owner_is_asked_about_once(answer: bool) -> None:
    given = shares([], owners(app=0, wiki=2), answers=[answer])
    assert moved(given, 0, 2) == ({0: 0, 2: 2} if answer else {0: 0})
    assert any("whose Redis database 2 was" in line for line in given.remarks("")) != answer


def test_an_earlier_release_s_backup_tells_the_owners_by_its_records(tmp_path: Path) -> None:
    record = {"path": "projects/blog.json", "text": json.dumps({"schema": 1, "name": "blog", "db": 2})}
    packed = json.dumps({"state": [{"path": "secrets/redis", "text": "sesame"}, record]}).encode()
    assert recorded_owners(open_backup(written(tmp_path / "by_hand", {"inventory.json": packed}))) == owners(
        blog=2
    )
    assert recorded_owners(open_backup(written(tmp_path / "daily", {}))) == []


@pytest.mark.parametrize("name", ["d9e2aa8/plain", "8e389a4b/plain", "8e389a4b/daily-plain"])
def test_without_projects_the_backups_of_all_releases_are_restored_whole(name: str) -> None:
    backup = open_backup(Path(__file__).with_name("released") / name)
    given, saved = shares(recorded_owners(backup), owners(app=0)), backup.read("definitions.json")
    assert moved(given, 0, 3) == {0: 0, 3: 3}
    assert all(some == (saved.get(kind) or []) for kind, some in given.definitions(saved, {}).items() if some)
    assert given.definitions(saved, {})["permissions"] == saved["permissions"] and not [*given.remarks("")]


def test_a_project_s_own_keys_are_restored_with_it_and_follow_it() -> None:
    assert moved(shares(owners(shop=1, blog=2), owners(blog=1, shop=2), "shop"), 1, 9, 10) == {1: 2, 9: 10}
