"""`retire` removes what came with Rabbitry, restores what it replaced, keeps the rest and says why."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.ledgers import AllLedgers
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.errors import PackageError
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger, load_all
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall.by_ledgers import (
    Retirement,
    depart,
    forget_removed,
)

from tests.unit.shared.hosts.placement import USER, directory, file
from tests.unit.shared.hosts.removal_site import Site, everything, site

__all__ = ["site"]

BEFORE = "was there before Rabbitry"


def names(found: Sequence[Mapping[str, str]]) -> list[str]:
    return [one["name"] for one in found]


def test_what_was_placed_goes_and_what_was_replaced_comes_back(site: Site) -> None:
    etc = site.root / "etc"
    etc.mkdir()
    (etc / "theirs.conf").write_text("theirs\n")
    (etc / "theirs.conf").chmod(0o604)
    (etc / "unwanted.conf").write_text("unwanted\n")
    before = everything(site.root)
    site.place(
        directories=[directory(site.root / "opt" / "lib")],
        files=[file(etc / "theirs.conf"), file(etc / "mine.conf"), file(site.root / "opt" / "lib" / "x")],
        links=[{"path": str(site.root / "opt" / "current"), "target": "lib"}],
        absent=[str(etc / "unwanted.conf")],
    )
    plan = site.retire(check=True).verdict
    done = site.retire().verdict
    assert plan == done
    assert everything(site.root) == before
    assert (etc / "theirs.conf").read_text() == "theirs\n"
    assert files.mode_of((etc / "theirs.conf").stat()) == "0604"
    assert (etc / "unwanted.conf").read_text() == "unwanted\n"
    assert names(done.restored) == [str(etc / "theirs.conf"), str(etc / "unwanted.conf")]
    assert done.kept == []


def test_a_link_that_had_to_go_comes_back(site: Site) -> None:
    link = site.root / "default.conf"
    link.symlink_to("theirs.conf")
    site.place(absent=[str(link)])
    assert not link.is_symlink()
    site.retire()
    assert link.readlink() == Path("theirs.conf")


def test_an_account_stays_with_the_files_that_it_wrote(site: Site) -> None:
    for name in ("media", "empty"):
        site.place(directories=[directory(site.root / name)])
        site.record("directory", site.root / name, user="celery" if name == "media" else "www")
    for name in ("celery", "www"):
        site.record("user", name, created=True)
    (site.root / "media/cover").touch()
    plan = site.retire(check=True).verdict
    done = site.retire().verdict
    assert plan == done
    assert [one["why"] for one in done.kept] == ["holds `cover`", f"`{site.root}/media` belongs to it"]
    assert "www" not in site.accounts.names and "celery" in site.accounts.names


def test_the_plan_touches_nothing(site: Site) -> None:
    site.record("service", "redis-server", created=True)
    site.record("package", "redis-server", created=True)
    site.record("user", "celery", created=True)
    site.place(files=[file(site.root / "a")])
    before = everything(site.root)
    verdict = site.retire(check=True).verdict
    assert {"redis-server", "celery", str(site.root / "a")} <= set(names(verdict.removed))
    assert everything(site.root) == before
    assert (site.stopped, site.manager.purged) == ([], [])
    assert "celery" in site.accounts.names


def test_a_directory_with_something_of_others_stays(site: Site) -> None:
    site.place(files=[file(site.root / "etc" / "a")])
    (site.root / "etc" / "theirs").touch()
    kept = site.retire().verdict.kept
    assert [(one["name"], one["why"]) for one in kept] == [(str(site.root / "etc"), "holds `theirs`")]


def test_data_goes_with_its_content_when_it_came_with_rabbitry(site: Site) -> None:
    (site.root / "theirs").mkdir()
    (site.root / "theirs" / "x").touch()
    data = [str(site.root / "theirs"), str(site.root / "mine")]
    site.place(directories=[directory(Path(path)) for path in data])
    (site.root / "mine" / "x").touch()
    verdict = site.retire(data=data).verdict
    assert not (site.root / "mine").exists()
    assert (site.root / "theirs" / "x").exists()
    assert {"kind": "directory", "name": data[0], "why": BEFORE} in verdict.kept


def test_services_go_first_and_all_at_once(site: Site) -> None:
    site.record("service", "rabbitmq-server", owner="rabbitmq", created=True)
    site.record("service", "stack-beat", owner="beat", created=True)
    verdict = site.retire().verdict
    assert site.stopped == ["rabbitmq-server", "stack-beat"]
    assert names(verdict.removed)[:2] == ["stack-beat", "rabbitmq-server"]


def test_only_packages_that_came_with_rabbitry_go(site: Site) -> None:
    site.record("package", "redis-server")
    site.record("package", "rabbitmq-server", created=True)
    site.record("package", "erlang-base", created=True)
    site.record("package", "removed-by-hand", created=True)
    site.record("user", "rabbitmq", created=True, by="erlang-base")
    site.manager.needed = {"erlang-base": "`elixir` needs it"}
    verdict = site.retire().verdict
    assert site.manager.purged == ["rabbitmq-server"]
    assert [(one["name"], one["why"]) for one in verdict.kept] == [
        ("redis-server", BEFORE),
        ("erlang-base", "`elixir` needs it"),
        ("rabbitmq", "the package `erlang-base` is kept"),
    ]


def test_what_one_owner_created_counts_for_all(site: Site) -> None:
    site.record("package", "redis-server", owner="rabbitmq", created=True)
    site.record("package", "redis-server", owner="redis", version="7")
    site.retire()
    assert site.manager.purged == ["redis-server"]


def test_accounts_that_came_with_rabbitry_go(site: Site) -> None:
    site.record("group", "celery", created=True)
    site.record("user", "celery", created=True)
    site.record("user", "www")
    verdict = site.retire().verdict
    assert site.accounts.names == {"rabbitmq", "www"}
    assert verdict.kept == [{"kind": "user", "name": "www", "why": BEFORE}]
    assert {"kind": "group", "name": "celery"} in verdict.removed  # its user took it along


def test_definitions_stay_with_a_broker_that_stays(site: Site) -> None:
    site.record("package", "rabbitmq-server")
    site.record("definitions", "rabbitmq")
    assert names(site.retire().verdict.kept) == ["rabbitmq-server", "rabbitmq"]


def test_what_is_only_stated_of_a_directory_is_forgotten_with_the_ledger(site: Site) -> None:
    (site.root / "theirs").mkdir()
    site.place(trees=[{"path": str(site.root / "theirs")}])
    verdict = site.retire().verdict
    assert str(site.root / "theirs") not in names([*verdict.removed, *verdict.kept])
    assert (site.root / "theirs").exists()
    assert not site.ledger.exists()


def test_trees_go_whole(site: Site) -> None:
    venv = site.root / "venvs" / "1"
    (venv / "bin").mkdir(parents=True)
    site.record("venv", "1", path=str(venv), created=True)
    assert "1" in names(site.retire().verdict.removed)
    assert not venv.exists()


def test_after_a_failure_it_can_be_tried_again(site: Site) -> None:
    site.record("package", "redis-server", created=True)
    site.place(files=[file(site.root / "a")])
    site.manager.broken = True
    with pytest.raises(PackageError):
        site.retire()
    site.manager.broken = False
    site.retire()
    assert everything(site.root) == []


def test_a_failed_removal_leaves_no_service_that_could_be_started(site: Site) -> None:
    site.record("service", "rabbitmq-server", created=True)
    site.record("package", "rabbitmq-server", created=True)
    site.manager.broken = True
    with pytest.raises(PackageError):
        site.retire()
    assert supervisor.recorded(root=site.ledger) == {}


def test_an_empty_host_has_nothing_to_retire(site: Site) -> None:
    assert AllLedgers(site.ledger).empty
    site.record("user", USER)
    assert not AllLedgers(site.ledger).empty


def test_what_one_owner_brought_goes_and_the_rest_of_the_host_stays(site: Site) -> None:
    home, state = site.root / "apps" / "shop", site.root / "state" / "beat-shop"
    for path in (home / "venvs" / "1", state):
        path.mkdir(parents=True)
    (site.root / "unit").touch()
    (state / "schedule").touch()
    (home / "current").symlink_to("releases/1")
    (home / "history.json").touch()
    own, shared = ("celery_app-shop", "celery_beat-shop"), ("celery_app-shop", "celery_app-blog")
    site.record("service", "stack-beat-shop", own[1], created=True)
    site.record("file", site.root / "unit", own[1], created=True)
    site.record("venv", home / "venvs" / "1", own[0], created=True)
    site.record("link", home / "current", own[0], created=True)
    site.record("history", home / "history.json", own[0], created=True)
    site.record("directory", home, own[0], created=True)
    site.record("tree", home / "venvs" / "1", own[0])
    site.record("directory", state, own[1], created=True)
    site.record("directory", home / "venvs", own[0], created=True)
    site.record("user", "celery", own[0], created=True)
    for owner in shared:
        site.record("directory", site.root / "apps", owner, created=True)
    retirement = Retirement(AllLedgers(site.ledger, own), site.manager, (), check=False)
    depart(retirement)
    forget_removed(own, retirement.verdict, site.ledger)
    assert site.stopped == ["stack-beat-shop"]
    assert not (site.root / "unit").exists() and not home.exists()
    # What beat remembers, whom it belongs to, and what another application uses.
    assert (state / "schedule").exists() and "celery" in site.accounts.names and (site.root / "apps").exists()
    entries = [entry for owner in own for entry in Ledger(owner, site.ledger).entries]
    left = {(entry["kind"], entry["name"]) for entry in entries if entry["name"] != str(site.ledger)}
    kept = {("directory", str(path)) for path in (state, site.root / "apps")}
    assert left == kept | {("user", "celery")}


def test_a_directory_placed_for_data_goes_with_what_its_service_wrote(site: Site) -> None:
    own, shared = site.root / "state" / "watch", site.root / "state" / "beat"
    site.place(directories=[{**directory(own), "data": True}, directory(shared)])
    for path in (own, shared):
        (path / "written").touch()
    owners = [one.owner for one in load_all(site.ledger)]
    depart(Retirement(AllLedgers(site.ledger, owners), site.manager, (), check=False))
    assert not own.exists() and (shared / "written").exists()


def test_a_file_that_has_its_old_content_again_is_no_longer_ours(site: Site) -> None:
    theirs = site.root / "theirs.conf"
    theirs.write_text("theirs\n")
    site.place(files=[file(theirs)])
    owners = [one.owner for one in load_all(site.ledger)]
    retirement = Retirement(AllLedgers(site.ledger, owners), site.manager, (), check=False)
    depart(retirement)
    forget_removed(owners, retirement.verdict, site.ledger)
    assert theirs.read_text() == "theirs\n"
    assert not any(one.find("file", str(theirs)) for one in load_all(site.ledger))
