"""Which Python an application gets on a host, and its download by the real uv from a mirror of the test."""

from __future__ import annotations

import hashlib
import json
import os
import socket
import sys
import tarfile
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import (
    chosen_python,
    python_download,
    pythons,
    uv,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.pythons import Earlier, Wish

ALL = [0, pythons.LAST_PATCH]
TWELVE = Wish({"3.12": ALL}, "`.python-version` asks for Python 3.12")
WIDE = Wish({"3.11": ALL, "3.12": ALL, "3.13": ALL}, "wide")


def interpreter(path: Path, version: str) -> str:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\necho {version.replace('.', ' ')}\n")
    path.chmod(0o755)
    return str(path)


@pytest.fixture
def system(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    path = interpreter(tmp_path / "bin/python3", "3.13.5")
    monkeypatch.setattr(uv, "find_python", lambda wanted: (path, "3.13"))
    monkeypatch.setattr(uv, "of_version", lambda version: [f"{tmp_path}/bin/python{version}"])
    return path


@pytest.mark.parametrize(
    ("wanted", "wish", "version", "download", "is_unfit"),
    [
        ("", Wish(), "3.13", "", False),
        ("", WIDE, "3.13", "", False),
        ("", TWELVE, "3.12", "3.12", False),
        ("", Wish({"3.11": ALL, "3.12": ALL}), "3.12", "3.12", False),
        ("", Wish({"3.14": ALL, "3.15": ALL}), "3.14", "3.14", False),
        ("", Wish({"3.13": [7, 49], "3.14": ALL}), "3.13", ">=3.13.7,<=3.13.49", False),
        ("3.11", Wish(), "3.11", "3.11", False),
        ("3.11", TWELVE, "3.11", "3.11", True),
    ],
)
def test_the_choice_on_a_new_host(system, tmp_path, wanted, wish, version, download, is_unfit) -> None:
    python = pythons.choose(tmp_path, wanted, wish)
    assert (python.version, python.download, bool(python.unfit)) == (version, download, is_unfit)
    assert python.path == (pythons.download_path(tmp_path, version) if download else system)


def test_another_python_of_the_host_is_not_downloaded(system, tmp_path) -> None:
    path = interpreter(tmp_path / "bin/python3.11", "3.11.9")
    assert pythons.choose(tmp_path, "", Wish({"3.11": ALL, "3.12": ALL})) == pythons.Python(path, "3.11")


@pytest.mark.parametrize(
    ("asked", "stays"), [(None, True), (pythons.asked("", TWELVE), True), ("{}", False), ("=3.13", False)]
)
def test_a_running_application_moves_only_when_the_wish_has_changed(system, tmp_path, asked, stays) -> None:
    python = pythons.choose(tmp_path, "", TWELVE, Earlier("" if asked is None else system, "3.13", asked))
    assert (python.version, python.unfit) == (("3.13", TWELVE.text) if stays else ("3.12", ""))


def test_the_hint_for_a_python_that_does_not_fit_changes_something() -> None:
    python, exact = pythons.Python("", "3.12", unfit="needs"), Wish({"3.12": [1, 1]})
    assert chosen_python.unfit_note(python, "3.12", exact)["hint"] == "leave celery_app_python empty"
    assert '"3.13"' in chosen_python.unfit_note(python, "", Wish({"3.13": ALL}))["hint"]


def test_a_wider_wish_keeps_the_python_that_was_downloaded(system, tmp_path) -> None:
    path = interpreter(Path(pythons.download_path(tmp_path, "3.12")), "3.12.9")
    assert pythons.choose(tmp_path, "", WIDE, Earlier(path, "3.12", pythons.asked("", TWELVE))).path == path


@pytest.fixture
def mirror(tmp_path: Path) -> str:
    """A list of downloads with one archive, which has the layout of a Python 3.12."""
    interpreter(tmp_path / "python/bin/python3.12", "3.12.9")
    (tmp_path / "python/bin/python3.12").chmod(0o700)
    (tmp_path / "python/lib/python3.12").mkdir(parents=True)
    (tmp_path / "python/lib/python3.12/_sysconfigdata__linux.py").write_text(
        "# system configuration generated and used by the sysconfig module\nbuild_time_vars = {}\n"
    )
    with tarfile.open(tmp_path / "cpython.tar.gz", "w:gz") as packed:
        packed.add(tmp_path / "python", "python")
    # uv goes by the kernel, also on the stand-in for a Mac.
    system, machine = os.uname().sysname.lower(), os.uname().machine.replace("arm64", "aarch64")
    entry = {
        "name": "cpython", "arch": {"family": machine, "variant": None}, "os": system, "variant": None,
        "libc": "gnu" if system == "linux" else "none", "major": 3, "minor": 12, "patch": 9, "prerelease": "",
        "url": f"file://{tmp_path}/cpython.tar.gz",
        "sha256": hashlib.sha256((tmp_path / "cpython.tar.gz").read_bytes()).hexdigest(),
    }  # fmt: skip
    (tmp_path / "list.json").write_text(json.dumps({"cpython-3.12.9": entry}))
    return f"file://{tmp_path}/list.json"


def test_uv_downloads_into_the_home_for_all_to_read(system, mirror, tmp_path) -> None:
    home, user = tmp_path / "home", tmp_path / "user"
    program = uv.Uv(str(Path(sys.executable).with_name("uv")), {"HOME": str(user), "PATH": os.defpath})
    pythons.download(home, pythons.choose(home, "", TWELVE), program, mirror)
    assert pythons.choose(home, "", TWELVE) == pythons.Python(pythons.download_path(home, "3.12"), "3.12")
    modes = {path.stat().st_mode & 0o777 for path in (home / "pythons").rglob("*")}
    assert modes == {0o755, 0o644} and not (user / ".local/bin").exists()
    with pytest.raises(DeploymentError, match=r"Python 3\.11 cannot be downloaded"):
        pythons.download(home, pythons.choose(home, "3.11", Wish()), program, mirror)


def test_an_obstacle_is_known_before_the_download(mirror, tmp_path, monkeypatch) -> None:
    for name in (*python_download.VARIABLES, "http_proxy", "HTTP_PROXY"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr("platform.system", lambda: os.uname().sysname)
    monkeypatch.setattr("platform.machine", lambda: os.uname().machine)
    assert (
        python_download.obstacle("3.12", mirror)
        == python_download.obstacle("3.12", f"file://{tmp_path}")
        == ""
    )
    assert "has no Python 3.14 for" in python_download.obstacle("3.14", mirror)
    assert "has no Python >=3.12.1," in python_download.obstacle("3.12", mirror, ">=3.12.1,<=3.12.1")
    assert "No such file" in python_download.obstacle("3.12", f"file://{tmp_path}/gone")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        place = f"127.0.0.1:{closed.getsockname()[1]}"
        monkeypatch.setattr(python_download, "USUAL", (f"http://{place}/usual",))
        assert (
            python_download.obstacle("3.12", "")
            == f"http://{place}/usual cannot be reached (Connection refused)"
        )
        assert "s3cret" not in python_download.obstacle("3.12", f"http://me:s3cret@{place}/?token=s3cret")
