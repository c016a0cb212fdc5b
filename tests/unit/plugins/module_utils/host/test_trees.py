"""A tree is deleted around its mounts, and not under a service that runs from it."""

from __future__ import annotations

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import mounts, processes, programs, trees
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.side_by_side import VersionedDirectory
from ansible_collections.rabbitry.stack.plugins.module_utils.uninstall import application_data

from tests.unit.shared.hosts.placement import directory
from tests.unit.shared.hosts.removal_site import everything, site
from tests.unit.shared.releases.history_home import Home

__all__ = ["site"]


@pytest.fixture
def mount(tmp_path_factory, monkeypatch):
    """Makes a folder with one file, and enters it into a table of mounts in the kernel's form."""
    table = tmp_path_factory.mktemp("proc") / "mountinfo"
    table.write_text("21 1 8:1 / / rw - ext4 /dev/sda1 rw\n")
    monkeypatch.setattr(mounts, "TABLE", table)
    monkeypatch.setattr(trees.layout, "is_darwin", lambda: False)

    def add(point: Path) -> None:
        point.mkdir(parents=True, exist_ok=True)
        (point / "upload").touch()
        name = str(point.resolve()).replace(" ", "\\040")
        table.write_text(f"{table.read_text()}36 21 8:1 /srv/share {name} rw shared:1 - ext4 /dev/sda1 rw\n")

    return add


@pytest.fixture
def service(monkeypatch):
    """Starts a real process in a folder, whose parent seems to be the supervisor."""
    started, running = [], processes.running

    def adopted():
        return (replace(one, parent=1) for one in running() if one.pid in [each.pid for each in started])

    monkeypatch.setattr(processes, "running", adopted)
    yield lambda folder: started.append(subprocess.Popen(["cat"], stdin=subprocess.PIPE, cwd=folder))
    for process in started:
        process.communicate()


def test_all_but_the_mount_goes_also_behind_a_link(tmp_path: Path, mount) -> None:
    mount(tmp_path / "real/data/media/my share")
    for name in ("media/own", "media/my share2/own", "other/own"):
        (tmp_path / "real/data" / name).mkdir(parents=True)
    (tmp_path / "link").symlink_to("real")
    with pytest.raises(trees.Stays, match=r"mounted at `.*/link/data/media/my share`"):
        trees.delete(tmp_path / "link/data")
    assert everything(tmp_path / "real/data") == ["media", "media/my share", "media/my share/upload"]


def test_without_the_table_of_mounts_nothing_goes(tmp_path: Path, mount) -> None:
    mounts.TABLE.unlink()
    with pytest.raises(FileNotFoundError):
        trees.delete(tmp_path)
    assert tmp_path.exists()


def test_a_mac_finds_a_mount_by_its_device(tmp_path: Path, monkeypatch) -> None:
    (tmp_path / "media/share/inner").mkdir(parents=True)
    monkeypatch.setattr(trees.layout, "is_darwin", lambda: True)
    monkeypatch.setattr(os.path, "ismount", lambda path: Path(path).name == "share")
    assert trees.mounts(tmp_path) == [tmp_path / "media/share"]


def test_a_mac_asks_lsof_where_a_process_works(monkeypatch) -> None:
    said = "p7\nfcwd\nn/a b/releases/1\nftxt\nn/venvs/2/x.so\np9\nfcwd\nn/\n"
    monkeypatch.setattr(processes, "is_darwin", lambda: True)
    monkeypatch.setattr(programs, "run", lambda *_, **__: subprocess.CompletedProcess([], 0, said))
    chosen = [processes.Process(pid, os.geteuid(), "", (), "") for pid in (7, 9)]
    assert processes.paths_of(chosen) == {7: ["/a b/releases/1", "/venvs/2/x.so"], 9: ["/"]}


def test_destroy_plans_and_says_that_the_mount_stays(site, mount) -> None:
    data = site.root / "data"
    site.place(directories=[directory(data)])
    mount(data / "media")
    (data / "own").touch()
    plan = site.retire(check=True, data=[str(data)]).verdict
    assert plan == site.retire(data=[str(data)]).verdict
    assert [one["why"] for one in plan.kept] == [f"another file system is mounted at `{data}/media`"]
    assert everything(data) == ["media", "media/upload"]


def test_data_that_is_kept_moves_without_the_mount(tmp_path: Path, mount) -> None:
    mount(tmp_path / "data/media")
    (tmp_path / "data/own").write_text("own")
    (kept,) = application_data.keep([tmp_path / "data"], "prod", False, tmp_path / "kept")
    assert (kept["files"], kept["bytes"], everything(Path(kept["to"]))) == (1, 3, ["own"])
    assert everything(tmp_path / "data") == ["media", "media/upload"]


def test_an_old_release_stays_while_a_service_runs_from_it(tmp_path: Path, service) -> None:
    home = Home(tmp_path)
    home.told("A", "B", "C", "D")
    service(home.path / "releases/A")
    assert history.prune(home.path, 2, home.ledger) == [str(home.path / "releases/B")]
    assert home.pair("A").is_there(home.path)


def test_a_release_that_is_made_anew_leaves_the_running_one_its_files(tmp_path: Path, service) -> None:
    home = Home(tmp_path)
    home.told("A")
    (home.path / "releases/A/shop.py").touch()
    service(home.path / "releases/A")
    VersionedDirectory(home.path, "release").discard("A")
    (aside,) = (home.path / "releases").iterdir()
    assert aside.name.startswith(".A.") and everything(aside) == ["shop.py"]
