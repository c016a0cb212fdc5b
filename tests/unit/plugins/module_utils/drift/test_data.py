"""`retire` keeps the applications' data aside, and leaves no data of the stack's own servers."""

from __future__ import annotations

import errno
import functools
import os
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.ledgers import AllLedgers
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.uninstall_report import UninstallReport
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall import application_data
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall.by_ledgers import (
    Retirement,
)

from tests.unit.shared.hosts.placement import directory
from tests.unit.shared.hosts.removal_site import Site


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    monkeypatch.setattr(processes, "leftovers", lambda *_: [])
    keep = functools.partial(application_data.keep, kept=tmp_path / "kept")
    monkeypatch.setattr(application_data, "keep", keep)
    return Site(tmp_path, monkeypatch)


def retire(site: Site, *server_data: Path, keep: bool = True, check: bool = False) -> UninstallReport:
    ledgers = AllLedgers(site.ledger)
    ledgers.bookkeeping = ()
    retirement = Retirement(ledgers, site.manager, [str(site.ledger.parent)], check)
    retirement.all(server_data, keep)
    retirement.traces()
    return retirement.verdict


@pytest.fixture
def state(site: Site) -> Path:
    """The state directory of a sealed host with three applications, of which one has written nothing."""
    state = site.ledger.parent
    site.place(directories=[directory(state / name) for name in ("data", "data-blog", "data-idle")])
    for name in ("data/db.sqlite3", "data/db.sqlite3-wal", "data-blog/.upload"):
        (state / name).write_text("orders")
    seal.seal("prod", "digest", site.ledger)
    seal.claim("prod", site.ledger)
    return state


@pytest.mark.parametrize("is_other_disk", [False, True])
def test_the_applications_data_is_moved_aside(
    site: Site, state: Path, monkeypatch: pytest.MonkeyPatch, is_other_disk: bool
) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.EXDEV, "Invalid cross-device link")

    os.mkfifo(state / "data-blog/pipe")
    plan = retire(site, check=True).data
    assert [(one["files"], one["bytes"]) for one in plan] == [(2, 12), (2, 6)]
    assert not (site.root / "kept").exists()
    if is_other_disk:
        monkeypatch.setattr(os, "rename", refuse)
    first, second = (Path(one["to"]) for one in retire(site).data)
    assert not state.exists()
    assert (first / "db.sqlite3-wal").read_text() == (second / ".upload").read_text() == "orders"
    assert first.parent.name.startswith("prod-") and first.parent.stat().st_mode & 0o777 == 0o700


def test_nothing_is_deleted_when_the_data_cannot_be_kept(site: Site, state: Path) -> None:
    (site.root / "kept").touch()
    with pytest.raises(OSError):
        retire(site)
    assert (state / "data/db.sqlite3").exists() and site.ledger.exists()


def test_on_request_it_is_deleted(site: Site, state: Path) -> None:
    assert [one["to"] for one in retire(site, keep=False).data] == ["", ""]
    assert list(site.root.iterdir()) == []


@pytest.mark.parametrize(
    ("first_owner", "is_ours", "left"),
    [
        ("site", True, ["notes"]),
        ("redis", True, ["notes"]),
        # Preflight has found no data in the directory of a package that was there.
        ("site", False, ["notes"]),
        # A role alone may have taken over somebody's Redis.
        ("redis", False, ["appendonlydir", "notes"]),
    ],
)
def test_data_of_the_stacks_redis_goes_although_no_package_takes_it(
    site: Site, first_owner: str, is_ours: bool, left: list[str]
) -> None:
    redis = site.root / "redis"
    (redis / "appendonlydir").mkdir(parents=True)
    (redis / "notes").touch()
    site.record("package", "socat", owner=first_owner)
    site.record("directory", redis, owner="redis", created=is_ours)
    plan = retire(site, redis / "appendonlydir", check=True)
    assert retire(site, redis / "appendonlydir") == plan
    assert sorted(one.name for one in redis.iterdir()) == left
