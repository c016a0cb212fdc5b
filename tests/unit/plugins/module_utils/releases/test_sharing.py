"""A further release costs what has changed, and leaves the releases before it as they are."""

from __future__ import annotations

import json
import os
import shutil
import sys
import time
from collections import Counter
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import (
    archive,
    manifest,
    restore,
    transfer,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing import install
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.installing.install import (
    compile_bytecode,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rollout import Rollout
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.store import Store
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import checksums

from tests.support.wait import wait_until
from tests.unit.shared.releases.build_host import HERE, Host, as_root, prepared_host

FILES = {"shop.py": HERE, "rates/euro.py": "RATE = 1", "static/a.css": "a {}", "model.bin": "1"}


@pytest.fixture
def host(monkeypatch: pytest.MonkeyPatch):
    with prepared_host(monkeypatch) as found:
        found.ships(FILES)
        yield found


def state(release: Path) -> dict:
    found = {path: path.stat() for path in release.rglob("[!.]*") if path.is_file()}
    return {p: (p.read_bytes(), s.st_mode, s.st_uid, s.st_gid, s.st_mtime_ns) for p, s in found.items()}


def own_files(host: Host) -> set[str]:
    paths = (path for path in host.current.resolve().rglob("[!.]*") if path.is_file())
    return {path.name.partition(".")[0] for path in paths if path.stat().st_nlink == 1}


def deploy(host: Host, line: str = "# changed", **more: object) -> Path:
    host.ships({"shop.py": HERE + line})
    host.up(**more)
    return host.current.resolve()


def next_tick() -> None:
    began = time.time()
    wait_until(lambda: time.time() > began + manifest.LAG, 5, every=0.02)


def edit_unseen(path: Path) -> None:
    next_tick()
    before = path.stat()
    path.write_text("b {}")
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


@as_root
@pytest.mark.parametrize("count", [300, pytest.param(3000, marks=pytest.mark.ci)])
def test_one_changed_line_reads_sends_and_writes_one_file(host: Host, monkeypatch, count: int) -> None:
    host.ships({f"static/{number // 100}/{number}.css": os.urandom(50).hex() for number in range(count)})
    next_tick()
    deploy(host, "# 1")
    deploy(host, "# 2")
    opened, real = Counter(), Path.open

    def counting(path: Path, *words, **more):
        opened[path.suffix or path.parent.name] += 1
        return real(path, *words, **more)

    monkeypatch.setattr(Path, "open", counting)
    # This one removes the first release, too.
    deploy(host, "# 3")
    assert host.drifts() == []
    assert (opened[".css"], opened[".bin"], opened["contents"]) == (0, 0, 1) and opened[".py"] <= 5
    assert (host.root / "archive").stat().st_size < 500
    assert own_files(host) == {"shop"}
    assert len(Store(host.home).checksums()) == count + len(FILES) + 1


@as_root
def test_each_deployment_prunes_the_stored_contents_once(host: Host, monkeypatch) -> None:
    calls, prune = [], Store.prune
    monkeypatch.setattr(Store, "prune", lambda store: calls.append(prune(store)))
    # The third and the fourth also remove a release.
    for number in range(1, 5):
        deploy(host, f"# {number}")
        assert len(calls) == number
    with pytest.raises(DeploymentError):
        deploy(host, "1 / 0")
    assert len(calls) == 5


@as_root
def test_only_a_changed_module_is_compiled(host: Host, monkeypatch) -> None:
    monkeypatch.setattr(install, "compile_bytecode", compile_bytecode)
    deploy(host, "N = 1")
    deploy(host, "N = 2")
    assert own_files(host) == {"shop"} and list(host.current.glob("rates/__pycache__/euro.*"))
    assert host.runs("import shop; print(shop.N)") == "2"


@as_root
@pytest.mark.parametrize(
    "second",
    [
        {"build_commands": [["sh", "-c", "echo b >> static/a.css; chmod 600 rates/euro.py"]]},
        {"commands": [["sh", "-c", "echo b >> static/a.css; true"]]},
        {"line": "open('static/a.css', 'a').write('b')"},
        {"line": "os.access('rates', os.W_OK) and os.chmod('rates/euro.py', 0o600)"},
        {"public": []},
        {"writable": ["static"]},
        {"user": "daemon"},
        {"user": "root", "line": "open('model.bin', 'w')"},
    ],
)
def test_what_is_done_to_a_release_leaves_the_one_before_alone(host: Host, second: dict) -> None:
    first = deploy(host, "", public=["model.bin"])
    before = state(first)
    deploy(host, **{"public": ["model.bin"], **second})
    assert state(first) == before and host.drifts() == []


@as_root
def test_a_file_that_becomes_public_is_opened_in_the_new_release_alone(host: Host) -> None:
    releases = deploy(host, ""), deploy(host, public=["model.bin"])
    assert [(one / "model.bin").stat().st_mode & 0o777 for one in releases] == [0o640, 0o644]


@as_root
def test_what_a_build_makes_again_is_shared_and_what_it_closes_stays_closed(host: Host) -> None:
    build = [["sh", "-c", "echo built > static/b.css"]]
    deploy(host, "", build_commands=build)
    deploy(host, build_commands=[*build, ["chmod", "600", "rates/euro.py"]])
    assert own_files(host) == {"shop", "euro"}
    assert not (host.current / "rates/euro.py").stat().st_mode & 0o007


def undo_for_rollback(host, release):
    application = type("Application", (), {"user": host.user})
    rollout = Rollout(host.home, application, None, 2, ledgers=host.root / "ledger")
    return rollout._undo_changes(Release(release.name, "one"))


@as_root
def test_a_rollback_that_cannot_undo_an_edit_says_so(host: Host) -> None:
    first = deploy(host, "")
    edit_unseen(deploy(host) / "static/a.css")
    (host.home / "repair/replaced").touch()
    (note,) = undo_for_rollback(host, first)
    assert "may have changes made by hand: [Errno 17]" in note["message"]


@as_root
def test_a_rollback_without_the_original_files_names_the_edit_that_stays(host: Host) -> None:
    first = deploy(host, "")
    assert undo_for_rollback(host, first) == []
    edit_unseen(deploy(host) / "static/a.css")
    shutil.rmtree(Store(host.home).folder)
    (note,) = undo_for_rollback(host, first)
    assert note["message"].endswith(f"lacks the original files: `{first}/static/a.css` has been modified")


@as_root
def test_a_rollback_does_not_bring_an_edit_by_hand_along(host: Host) -> None:
    first, second = deploy(host, ""), deploy(host)
    edit_unseen(second / "static/a.css")
    assert host.drifts() == [f"`{host.current}/static/a.css` has been modified"]
    (note,) = undo_for_rollback(host, first)
    assert note["message"] == f"undid changes made by hand: `{first}/static/a.css` has been modified"
    assert [(one / "static/a.css").read_text() for one in (first, second)] == ["a {}", "b {}"]


def test_an_edit_that_keeps_size_and_time_is_deployed(host: Host) -> None:
    next_tick()
    host.up()
    edit_unseen(host.app / "static/a.css")
    assert host.up()["changed"] and (host.current / "static/a.css").read_text() == "b {}"


def test_paths_that_go_or_change_their_kind_do_so_on_the_host(host: Host) -> None:
    host.up(public=["."])
    shutil.rmtree(host.app / "rates")
    (host.app / "rates").symlink_to("static")
    (host.app / "model.bin").unlink()
    (host.app / "static/a.css").chmod(0o700)
    # A Mac takes only names in UTF-8.
    (host.app / os.fsdecode(b"caf\xe9 \n.txt" if sys.platform == "linux" else b"caf \n.txt")).touch()
    host.up(public=["."])
    arrived = archive.read(host.current, lambda name, _: name == ".rabbitry.json")
    assert archive.digest(arrived) == archive.digest(archive.read(host.app))


@pytest.mark.parametrize(("is_remembered", "later"), [(False, "2"), (False, ""), (True, "1 and more")])
def test_a_file_that_changes_on_the_way_is_sent_as_listed(host: Host, is_remembered, later) -> None:
    next_tick()
    entries = archive.read(host.app)
    for _ in range(1 + is_remembered):
        listed = checksums.manifest_of(entries, host.app, host.root)
    host.ships({"model.bin": later})
    assert {one.name: one.content for one in transfer.missing(entries, listed, "")}["model.bin"] == b"1"


def test_a_changed_file_is_newer_than_a_copy_from_before_its_deployment(host: Host) -> None:
    host.up()
    began = time.time()
    host.ships({"static/a.css": "b {}"})
    host.up()
    assert (host.current / "static/a.css").stat().st_mtime > began - 1


@as_root
def test_a_build_command_may_change_the_mode_of_bytecode(host: Host, monkeypatch) -> None:
    monkeypatch.setattr(install, "compile_bytecode", compile_bytecode)
    host.up()
    first = host.current.resolve()
    before = state(first)
    deploy(host, build_commands=["chmod -R u+rw rates"])
    assert state(first) == before and own_files(host) == {"shop"}


def test_a_file_whose_listed_content_is_gone_is_refused(host: Host) -> None:
    next_tick()
    entries = archive.read(host.app)
    checksums.manifest_of(entries, host.app, host.root)
    listed = checksums.manifest_of(entries, host.app, host.root)
    host.ships({"model.bin": "2"})
    with pytest.raises(archive.BundleError, match=r"`model\.bin` was edited"):
        transfer.missing(entries, listed, "")


def test_an_archive_for_another_release_in_use_is_refused(host: Host) -> None:
    deploy(host, "")
    with pytest.raises(DeploymentError, match="another run has changed"):
        transfer.receive(host.home, host.root / "archive")


def test_emptied_contents_are_sent_again_in_the_same_run(host: Host) -> None:
    host.up()
    for path in Store(host.home).folder.iterdir():
        path.write_bytes(b"")
    (host.current / "rates/euro.py").unlink()
    assert host.up()["changed"] and (host.current / "rates/euro.py").read_text() == "RATE = 1"


@pytest.mark.parametrize("is_damaged", [False, True])
def test_a_release_of_1_3_is_repaired_from_its_archive(host: Host, is_damaged: bool) -> None:
    (host.app / "rates/euro.py").chmod(0o600)
    records = host.home / f"repair/release-{deploy(host).name}"
    document = json.loads((records / "files.json").read_text())
    del document["closed"]
    (records / "files.json").write_text(json.dumps(document))
    (records / "source.tar.gz").write_bytes(
        archive.pack(archive.read(host.app))[: 99 if is_damaged else None]
    )
    (records / "relinked").unlink()
    shutil.rmtree(Store(host.home).folder)
    rates = host.current / "rates/euro.py"
    closed = rates.stat().st_mode & 0o777
    rates.unlink()
    restore.convert_archives(host.home)
    assert host.up(archive="").get("needed", False) == is_damaged and not (records / "source.tar.gz").exists()
    if is_damaged:
        host.up()
    assert (rates.read_text(), rates.stat().st_mode & 0o777) == ("RATE = 1", closed) and not closed & 0o007


def test_only_up_is_told_the_name_that_1_3_gave_a_release(host: Host) -> None:
    name = deploy(host).name
    assert host.up(digest="new", archive="")["earlier"] == []
    install.VersionedDirectory(host.home, "release").complete(name, named_by_manifest=False)
    assert [host.up(digest="new", archive="", again=one)["earlier"] for one in (False, True)] == [[name], []]
