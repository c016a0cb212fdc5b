"""A host that others have used since `up`: their files, packages and accounts outlive the removal."""

from __future__ import annotations

import errno
import shutil
from collections.abc import Sequence
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.gate import aside, in_use, purge
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.errors import PackageError
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor, systemd
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall.by_ledgers import Retirement

from tests.support.removal_steps import STEPS
from tests.unit.shared.hosts.placement import USER, directory, file
from tests.unit.shared.hosts.removal_site import FakeManager, Site


class Debian(FakeManager):
    """Packages whose purge deletes their directories whole, as those of Redis and PostgreSQL do."""

    def __init__(self, root: Path) -> None:
        super().__init__({})
        self.root = root
        self.trees = {"redis-server": ["etc/redis", "var/lib/redis"], "postgresql": ["var/lib/postgresql"]}
        self.marked, self.holds = {"redis-server"}, set()

    def present(self) -> set[str]:
        return {"redis-server", "postgresql", "liblzf1"} - set(self.purged)

    def manual(self) -> set[str]:
        return self.marked

    def held(self) -> set[str]:
        return self.holds

    def owned_paths(self, name: str) -> set[str]:
        paths = ("usr/bin/redis-server", "lib/redis-server.service", "lib/redis-server@.service")
        return {str(self.root / path) for path in paths} if name == "redis-server" else set()

    def purge_script(self, name: str) -> str:
        return "".join(f"  rm -rf {self.root / path}\n" for path in self.trees.get(name, ()))

    def purge(self, names: Sequence[str], keep_configuration: Sequence[str] = ()) -> None:
        for path in (path for name in names for path in self.trees.get(name, ())):
            shutil.rmtree(self.root / path, ignore_errors=True)
        earlier = self.purged
        super().purge(names)
        self.purged[:0] = earlier


def write(site: Site, name: str, text: str = "theirs") -> Path:
    path = site.root / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def left(site: Site) -> list[str]:
    return sorted(str(path.relative_to(site.root)) for path in site.root.rglob("*") if path.is_file())


def retire(site: Site) -> dict[str, str]:
    """Remove the stack as the plan has said; returns {name: why it stays}."""
    plan, done = site.retire(check=True).verdict, site.retire().verdict
    assert plan == done
    assert not done.kept or any(one.get("for_others") for one in done.kept)
    return {one["name"].removeprefix(f"{site.root}/"): one["why"] for one in done.kept}


@pytest.fixture(params=["of today", "of 1.2.1"])
def site(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    site = Site(tmp_path, monkeypatch)
    site.manager = Debian(tmp_path)
    monkeypatch.setattr(processes, "leftovers", lambda *_: [])
    monkeypatch.setattr(processes, "running", lambda: [])
    monkeypatch.setattr(supervisor, "remove", lambda *_: None)
    monkeypatch.setattr(in_use, "UNITS", tmp_path / "units")
    monkeypatch.setattr(purge, "GENERATED", ())
    site.record("package", "redis-server", created=True, version="8")
    for name in ("postgresql", "liblzf1"):
        site.record("package", name, created=True)
    configuration = write(site, "etc/redis/redis.conf", "packaged")
    for package, names in site.manager.trees.items():
        for path in (tmp_path / name for name in names):
            path.mkdir(parents=True, exist_ok=True)
            content = {"content": [*map(str, (path, *path.iterdir()))]} if request.param == "of today" else {}
            site.record("directory", path, created=True, data=True, by=package, **content)
    site.place(directories=[directory(tmp_path / "etc/rabbitry"), directory(tmp_path / "state/beat")])
    site.place(files=[file(configuration), file(tmp_path / "etc/rabbitry/celery.env")])
    for name in ("dump.rdb", "appendonlydir/appendonly.aof.1.incr.aof"):
        write(site, f"var/lib/redis/{name}", "ours")
    write(site, "state/beat/schedule", "ours")
    return site


def test_without_neighbours_nothing_is_left(site: Site) -> None:
    assert retire(site) == {} and left(site) == []
    assert site.manager.purged == ["redis-server", "postgresql", "liblzf1"]


@pytest.mark.parametrize(
    "name",
    [
        "etc/redis/redis-blog.conf",
        "etc/redis/blog/redis.conf",
        "var/lib/redis/dump-blog.rdb",
        "var/lib/redis/dump.rdb.copy",
        "var/lib/redis/appendonlydir/blog.aof.1.incr.aof",
        "etc/rabbitry/notes",
        "state/data-copy/db.sqlite3",
    ],
)
def test_a_file_of_others_outlives_the_purge_and_is_listed(site: Site, name: str) -> None:
    write(site, name)
    ((folder, why),) = retire(site).items()
    assert name.startswith(f"{folder}/{why.split('`')[1]}")
    assert left(site) == [name] and "redis-server" in site.manager.purged


def test_it_also_does_where_directories_cannot_be_renamed(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    rename = Path.rename

    def as_overlayfs(path: Path, target: Path) -> Path:
        if path.is_dir():
            raise OSError(errno.EXDEV, "Invalid cross-device link")
        return rename(path, target)

    monkeypatch.setattr(Path, "rename", as_overlayfs)
    folder = write(site, "etc/redis/blog/redis.conf").parent
    folder.chmod(0o751)
    retire(site)
    assert left(site) == ["etc/redis/blog/redis.conf"] and folder.stat().st_mode & 0o777 == 0o751


def test_it_is_back_in_its_place_when_the_purge_fails(site: Site) -> None:
    theirs = write(site, "etc/redis/redis-blog.conf")
    site.manager.broken = True
    with pytest.raises(PackageError):
        site.retire()
    assert theirs.exists()
    site.manager.broken = False
    site.retire()
    assert left(site) == ["etc/redis/redis-blog.conf"]


@pytest.mark.parametrize("step", STEPS)
def test_after_each_step_another_run_finishes(site: Site, monkeypatch: pytest.MonkeyPatch, step: str) -> None:
    replaced = write(site, "etc/theirs.conf")
    site.place(files=[file(replaced)])
    write(site, "var/lib/redis/dump-blog.rdb")
    real = getattr(Retirement, step)

    def failing(*arguments: object) -> None:
        real(*arguments)
        raise TimeoutError

    with monkeypatch.context() as patch, pytest.raises(TimeoutError):
        patch.setattr(Retirement, step, failing)
        site.retire()
    site.retire()
    paths = sorted(str(path.relative_to(site.root)) for path in site.root.rglob("*"))
    assert paths == [
        "etc",
        "etc/theirs.conf",
        "var",
        "var/lib",
        "var/lib/redis",
        "var/lib/redis/dump-blog.rdb",
    ]
    assert replaced.read_text() == "theirs"


def test_a_directory_that_a_killed_run_left_aside_gets_its_name_back(site: Site) -> None:
    write(site, f"etc/redis{aside.ENDING}/redis-blog.conf")
    aside.put_back([site.root / "etc"])
    assert sorted(path.name for path in (site.root / "etc/redis").iterdir()) == [
        "redis-blog.conf",
        "redis.conf",
    ]


def test_an_old_ledger_keeps_no_package_for_what_its_installation_took_over(site: Site) -> None:
    ledger = Ledger("test", site.ledger)
    for name in ("etc/redis", "var/lib/redis"):
        ledger.forget("directory", str(site.root / name))
    ledger.save()
    site.record("user", USER, by="redis-server")
    write(site, "etc/redis/redis-blog.conf")
    assert site.retire(check=True).verdict == site.retire().verdict
    assert "redis-server" in site.manager.purged
    assert [name for name in left(site) if name.startswith("etc")] == ["etc/redis/redis-blog.conf"]


def test_a_database_keeps_its_package(site: Site) -> None:
    write(site, "var/lib/postgresql/17/main/PG_VERSION")
    assert retire(site)["postgresql"].endswith("/var/lib/postgresql/17` is not Rabbitry's")
    assert left(site) == ["var/lib/postgresql/17/main/PG_VERSION"]


@pytest.mark.parametrize(("mark", "why"), [("marked", "has asked for it since"), ("holds", "holds it")])
def test_a_package_that_somebody_has_marked_stays(site: Site, mark: str, why: str) -> None:
    getattr(site.manager, mark).add("liblzf1")
    assert retire(site) == {"liblzf1": f"somebody {why}"}


def test_a_package_that_the_installation_has_marked_goes(site: Site) -> None:
    site.record("package", "liblzf1", manual=True)
    site.manager.marked.add("liblzf1")
    assert retire(site) == {}


@pytest.mark.parametrize(("unit", "stays"), [("redis-server@blog", True), ("redis-server", False)])
def test_another_instance_keeps_the_package_and_the_stacks_data_goes(
    site: Site, unit: str, stays: bool
) -> None:
    template = f"lib/{unit.removesuffix('blog')}.service"
    write(site, template, f"[Service]\nExecStart={site.root}/usr/bin/redis-server %i.conf\n")
    (site.root / "units/multi-user.target.wants").mkdir(parents=True)
    (site.root / f"units/multi-user.target.wants/{unit}.service").symlink_to(site.root / template)
    site.retire()
    assert ("redis-server" not in site.manager.purged) is stays
    assert not (site.root / "var/lib/redis/dump.rdb").exists()
    assert ("etc/redis/redis.conf" in left(site)) is stays


def test_a_server_that_was_started_by_hand_keeps_the_package(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    words = (f"{site.root}/usr/bin/redis-server *:6390",)
    monkeypatch.setattr(
        processes, "running", lambda: [processes.Process(2**23, 5, "redis-server", words, "1")]
    )
    assert retire(site)["redis-server"] == f"process {2**23} (`redis-server`) uses it"


def test_an_account_that_another_unit_runs_as_stays(site: Site) -> None:
    site.record("user", "celery", created=True)
    write(site, "units/mailer.service", "[Service]\nUser=celery\nExecStart=/bin/true\n")
    assert retire(site) == {"celery": "the unit `mailer.service` runs as it"}


def test_what_somebody_has_put_in_the_place_of_a_file_stays(site: Site) -> None:
    path = site.root / "etc/rabbitry/celery.env"
    path.unlink()
    path.symlink_to(write(site, "dotfiles/celery.env"))
    assert retire(site)["etc/rabbitry/celery.env"] == "somebody has put a link there"
    assert path.read_text() == "theirs"


def test_a_file_whose_copy_is_lost_is_not_emptied(site: Site) -> None:
    path = write(site, "etc/theirs.conf")
    site.place(files=[file(path)])
    shutil.rmtree(site.ledger / "originals")
    assert "copy of its former content is missing" in retire(site)["etc/theirs.conf"]
    assert path.read_text()


def test_only_a_unit_from_before_is_enabled_again(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    enabled: list[str] = []
    monkeypatch.setattr(systemd, "enable_again", enabled.append)
    for name in ("redis-server.service", "rabbitmq-server.service"):
        site.record("unit", name, enabled=True)
    retire(site)
    assert enabled == ["rabbitmq-server.service"]
