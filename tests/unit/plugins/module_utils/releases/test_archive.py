"""Releases: equal sources have equal digests, and what could harm a host is not packed."""

from __future__ import annotations

import os
import socket
import stat
import tarfile
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive


@pytest.fixture
def source(tmp_path: Path) -> Path:
    root = tmp_path / "source"
    (root / "shop").mkdir(parents=True)
    (root / "shop" / "__init__.py").write_text("x = 1\n")
    (root / "run").write_text("#!/bin/sh\n")
    (root / "run").chmod(0o775)
    (root / "link").symlink_to("shop/__init__.py")
    return root


def digest(source: Path) -> str:
    return archive.digest(archive.read(source))


def test_digest_ignores_times_and_what_tools_leave_behind(source: Path) -> None:
    before = digest(source)
    for name in (".git", "__pycache__", ".venv", "node_modules", "own-env"):
        (source / name).mkdir()
        (source / name / "file").write_text("noise")
    (source / "own-env" / "pyvenv.cfg").write_text("")
    for name in ("a.pyc", ".x.swp", "x~", ".DS_Store"):
        (source / name).write_text("noise")
    os.utime(source / "run", (1, 1))
    assert digest(source) == before


def test_a_file_that_is_closed_makes_another_release_and_an_umask_does_not(source: Path) -> None:
    before = digest(source)
    (source / "shop" / "__init__.py").chmod(0o600)
    assert digest(source) != before
    (source / "run").chmod(0o700)
    (source / "shop").chmod(0o700)
    assert digest(source) == before


@pytest.mark.parametrize("change", ["content", "name", "executable", "link", "empty directory"])
def test_digest_sees_every_real_change(source: Path, change: str) -> None:
    before = digest(source)
    if change == "content":
        (source / "run").write_text("#!/bin/bash\n")
    elif change == "name":
        (source / "run").rename(source / "run2")
    elif change == "executable":
        (source / "run").chmod(0o664)
    elif change == "link":
        (source / "link").unlink()
        (source / "link").symlink_to("run")
    else:
        (source / "templates").mkdir()
    assert digest(source) != before


def test_unpacked_release_is_the_source_and_not_writable_by_others(source: Path, tmp_path: Path) -> None:
    packed, target = tmp_path / "release.tar.gz", tmp_path / "release"
    packed.write_bytes(archive.pack(archive.read(source)))
    archive.unpack(archive.entries_in(packed), target)
    assert digest(target) == digest(source)
    assert stat.S_IMODE((target / "run").stat().st_mode) == 0o755
    assert stat.S_IMODE((target / "shop" / "__init__.py").stat().st_mode) == 0o644
    assert (target / "link").readlink() == Path("shop/__init__.py")


def test_what_others_cannot_read_is_for_root_and_the_group(
    source: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (source / "keys").mkdir(mode=0o700)
    (source / "keys" / "a.pem").write_text("key")
    (source / ".env").write_text("TOKEN=1")
    (source / ".env").chmod(0o600)
    packed, target = tmp_path / "release.tar.gz", tmp_path / "release"
    packed.write_bytes(archive.pack(archive.read(source)))
    given = []
    monkeypatch.setattr(os, "chown", lambda path, user, group: given.append((path.name, user, group)))
    target.mkdir()
    for entry in archive.entries_in(packed):
        archive.write(entry, target, 4711)
    found = {name: (target / name).stat() for name in (".env", "keys", "run")}
    assert {name: stat.S_IMODE(one.st_mode) for name, one in found.items()} == {
        ".env": 0o640,
        "keys": 0o750,
        "run": 0o755,
    }
    assert given == [(".env", -1, 4711), ("keys", -1, 4711)]
    assert digest(target) == digest(source)


def test_packing_twice_gives_the_same_members(source: Path) -> None:
    first, second = (archive.pack(archive.read(source)) for _ in range(2))
    assert first[10:] == second[10:]  # but for the time in gzip's head


@pytest.mark.parametrize("target", ["/etc/passwd", "../outside"])
def test_links_that_lead_out_are_refused(source: Path, target: str) -> None:
    (source / "out").symlink_to(target)
    with pytest.raises(archive.BundleError, match=r"link `.*/out` points outside the source folder"):
        archive.read(source)


def test_sockets_and_pipes_are_left_out(source: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = digest(source)
    os.mkfifo(source / "pipe")
    # A socket's address is short, a test's folder is not.
    monkeypatch.chdir(source)
    with socket.socket(socket.AF_UNIX) as one:
        one.bind("gunicorn.sock")
    assert digest(source) == before


def test_a_link_that_is_left_out_may_lead_anywhere(source: Path) -> None:
    before = digest(source)
    (source / "media").symlink_to("/srv/media")
    left = archive.read(source, lambda name, is_directory: name == "media" and not is_directory)
    assert archive.digest(left) == before


def test_missing_and_empty_sources_are_refused(tmp_path: Path) -> None:
    with pytest.raises(archive.BundleError, match="is not a directory"):
        archive.read(tmp_path / "missing")
    with pytest.raises(archive.BundleError, match="has no file in it"):
        archive.read(tmp_path)


@pytest.mark.parametrize("name", ["/etc/evil", "../evil", "a/../../evil"])
def test_an_archive_that_leads_out_is_not_unpacked(tmp_path: Path, name: str) -> None:
    packed = tmp_path / "evil.tar.gz"
    with tarfile.open(packed, "w:gz") as members:
        members.addfile(tarfile.TarInfo(name))
    with pytest.raises(archive.BundleError, match="is outside of the release"):
        archive.unpack(archive.entries_in(packed), tmp_path / "release")


def test_a_damaged_archive_is_named(tmp_path: Path) -> None:
    packed = tmp_path / "half.tar.gz"
    packed.write_bytes(b"\x1f\x8b half")
    with pytest.raises(archive.BundleError, match=r"half\.tar\.gz` is damaged"):
        archive.unpack(archive.entries_in(packed), tmp_path / "release")


def test_a_dump_is_refused_by_its_name_before_a_file_is_read(source: Path, monkeypatch) -> None:
    (source / "dump.sql").touch()
    os.truncate(source / "dump.sql", 3 << 30)
    monkeypatch.delattr(archive.Entry, "content")
    with pytest.raises(archive.SurplusError, match=r"the largest is `dump\.sql`, with 3072 MiB"):
        archive.read(source)
