"""`retire` keeps the applications' data aside, and leaves no data of the stack's own servers."""

from __future__ import annotations

import errno
import functools
import os
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate import moved
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.ledgers import AllLedgers
from ansible_collections.rabbitry.stack.plugins.module_utils.host import mounts, processes
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.uninstall_report import UninstallReport
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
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


def move(path: Path, target: Path) -> Path:
    """Move a directory and leave a link, as an administrator does, who then adds a file of their own."""
    path.parent.chmod(0o755)
    path.rename(target)
    path.symlink_to(target)
    (target / "notes").touch()
    return target


def left(folder: Path) -> list[str]:
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


@pytest.mark.parametrize("name", ["redis", "redis/appendonlydir"])
@pytest.mark.parametrize("is_shared", [False, True])
def test_redis_data_goes_behind_a_link_and_what_stays_is_named(site, monkeypatch, name, is_shared):
    (site.root / "redis/appendonlydir").mkdir(parents=True)
    (site.root / "redis/appendonlydir/appendonly.aof.1.incr.aof").touch()
    site.record("directory", site.root / "redis", owner="redis", created=True)
    disk = move(site.root / name, site.root / "disk")
    if is_shared:
        monkeypatch.setattr(moved, "is_followed", lambda _: False)
    plan = retire(site, check=True)
    assert retire(site) == plan and len(left(disk)) == 1 + is_shared
    (why,) = (one["why"] for one in plan.kept if one["name"] == str(disk))
    assert "`notes`" in why and ("appendonly" in why.partition("holds")[2]) is is_shared


@pytest.mark.parametrize(("kind", "is_followed"), [("nfs4", False), ("ext4", True)])
@pytest.mark.linux("the table of mounts")
def test_a_link_to_a_network_file_system_is_not_followed(tmp_path, monkeypatch, kind, is_followed):
    (tmp_path / "data").mkdir()
    device = move(tmp_path / "data", tmp_path / "disk").stat().st_dev
    (tmp_path / "mounts").write_text(f"1 0 {os.major(device)}:{os.minor(device)} / /mnt rw - {kind} a rw\n")
    monkeypatch.setattr(mounts, "TABLE", tmp_path / "mounts")
    assert moved.is_followed(tmp_path / "data") is is_followed


@pytest.mark.root("only root can give files away")
@pytest.mark.parametrize("name", ["state/data", "state/data/uploads", "rabbitmq/rabbit@host"])
@pytest.mark.parametrize(("keep", "is_own_account"), [(False, True), (True, True), (False, False)])
def test_behind_a_link_only_what_the_service_wrote_goes(site, name, keep, is_own_account):
    data, broker = site.root / "state/data", site.root / "rabbitmq"
    for path in (data / "uploads/a/file", broker / "rabbit@host/a/file"):
        path.parent.mkdir(parents=True)
        path.write_text("orders")
    for path in (data, broker, *data.rglob("*"), *broker.rglob("*")):
        os.chown(path, 900, 900)
    site.record("user", "celery", created=is_own_account)
    site.record("directory", data, created=True, user="celery")
    site.record("directory", broker, owner="rabbitmq", created=True)
    disk = move(site.root / name, site.root / "disk")
    goes = "rabbit" in name or (is_own_account and not keep)
    plan = retire(site, keep=keep, check=True)
    assert len(left(disk)) == 2
    done = retire(site, keep=keep)
    assert (left(disk) == ["notes"]) is goes and "notes" in left(disk)
    (why,) = {one["why"] for report in (plan, done) for one in report.kept if one["name"] == str(disk)}
    assert why.endswith("it holds `notes`") is goes
    if name == "state/data":
        assert [one["to"] for one in plan.data] == ["" if goes else str(disk)]


@pytest.mark.root("only root can give files away")
@pytest.mark.parametrize(("target", "goes"), [("disk", True), ("state/data-blog/shop", False)])
def test_one_application_s_link_is_not_followed_into_another_s_data(site, target, goes):
    data, ledgers = site.root / "state/data-shop", str(site.ledger)
    for folder in (data, site.root / "state/data-blog"):
        folder.mkdir(parents=True)
        site.record("directory", folder, created=True, user="celery")
    site.record("user", "celery", created=True)
    (data / "file").touch()
    os.chown(data / "file", 900, 900)
    disk = move(data, site.root / target)
    assert application_data.delete("shop", ledgers) == [str(disk)]
    assert left(disk) == (["notes"] if goes else ["file", "notes"])
