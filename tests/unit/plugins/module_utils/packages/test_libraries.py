"""The package of the system for what an application or a build misses, as this host calls it."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import libraries

from rabbitry.detect.installation import PORTABLE
from rabbitry.detect.packages import SYSTEM

NO_GCC = "error: command 'gcc' failed: No such file or directory"
SHARED = "ImportError: {}: cannot open shared object file: No such file or directory"


@pytest.fixture
def debian(tmp_path: Path) -> Path:
    """The root of a host with apt, whose lists have one library under its newer name."""
    (tmp_path / "usr/bin").mkdir(parents=True)
    (tmp_path / "usr/bin/apt-get").touch()
    lists = tmp_path / "var/lib/apt/lists"
    lists.mkdir(parents=True)
    (lists / "debian_Packages").write_text("Package: libmagic1t64\nVersion: 1:5.46-5\n\n")
    return tmp_path


@pytest.mark.as_linux
@pytest.mark.parametrize(
    ("said", "packages"),
    [
        ("Error: pg_config executable not found.", ["libpq-dev", "gcc", "python3-dev"]),
        ("failed to find libmagic.  Check your installation", ["libmagic1t64"]),
        (
            "fatal error: xmlsec/xmlsec.h: No file",
            ["libxmlsec1-dev", "pkg-config", "gcc", "python3-dev"],
        ),
        ("error: Git executable not found. Ensure that Git is installed and available.", ["git"]),
        (SHARED.format("libpq.so.5"), ["libpq5"]),
        (SHARED.format("libGL.so.1"), ["libgl1"]),
        (SHARED.format("libglib-2.0.so.0"), ["libglib2.0-0"]),
        ("error: command 'x86_64-linux-gnu-gcc' failed: No such file or directory", ["gcc", "python3-dev"]),
        ("error: [Errno 2] No such file or directory: 'x86_64-linux-gnu-gcc'", ["gcc", "python3-dev"]),
        ("Exception: you need a C compiler to build uWSGI", ["gcc", "python3-dev"]),
        (
            "hint: `lxml` was included because `xmlsec` (v1.3.18) depends on `lxml`",
            ["libxmlsec1-dev", "pkg-config", "gcc", "python3-dev"],
        ),
        ("error: Git executable not found. Ensure that Git is installed and available.", ["git"]),
        ("fatal error: Python.h: No such file or directory", ["gcc", "python3-dev"]),
        ("ValueError: no", []),
        (f"Failed to build `psycopg2-binary==2.9.3`\n{NO_GCC}", ["gcc", "python3-dev", "libpq-dev"]),
        (
            f"Failed to build `pylibmc==1.6`\n{NO_GCC}",
            ["gcc", "python3-dev", "libmemcached-dev", "zlib1g-dev"],
        ),
        (f"Downloading psycopg2\nFailed to build `other==1`\n{NO_GCC}", ["gcc", "python3-dev"]),
        ("Failed to build `psycopg2==2.8`\nerror: too few arguments to function", []),
    ],
)
def test_debian_has_a_package_for_it(said: str, packages: list[str], debian: Path) -> None:
    assert libraries.packages_for(said, debian) == packages


@pytest.mark.as_linux
def test_a_hint_has_names_that_hold_on_every_system(tmp_path: Path) -> None:
    (tmp_path / "usr/bin").mkdir(parents=True)
    assert libraries.packages_for("pg_config", tmp_path) == []
    (tmp_path / "usr/bin/dnf").touch()
    assert libraries.packages_for("pg_config", tmp_path) == ["libpq-dev", "gcc", "python3-dev"]
    assert libraries.packages_for(SHARED.format("libstrange.so.5"), tmp_path) == []


@pytest.mark.parametrize(
    ("family", "names"),
    [
        ("Debian", "libpq5 libpq-dev python3-dev libmagic1t64 jq libc6:i386 libvips42"),
        ("RedHat", "libpq libpq-devel python3-devel file-libs jq libc6:i386 vips"),
        ("Darwin", "libpq libmagic jq libc6:i386 gcc"),
    ],
)
def test_each_family_gets_its_own_names(family: str, names: str) -> None:
    given = "libpq5 libpq-dev python3-dev libmagic1t64 jq libc6:i386 apt:libvips42 dnf:vips brew:gcc"
    assert libraries.system_packages(given.split(), family) == names.split()


def test_each_name_that_init_or_a_hint_writes_is_translated() -> None:
    written = {*PORTABLE, *(name for names in SYSTEM.values() for name in names)}
    written |= {name for _, names in libraries.KNOWN for name in names.split()}
    alike = {"gettext", "ghostscript", "git", "graphviz", "pandoc"}
    assert written - libraries.NAMES.keys() == alike


@pytest.mark.parametrize(("release", "headers"), [("9", "python3.12-devel"), ("10", "python3-devel")])
def test_dnf_gets_the_headers_of_the_applications_python_and_either_ffmpeg(release, headers) -> None:
    assert libraries.system_packages(["python3-dev", "ffmpeg"], "RedHat", release) == [
        headers,
        "/usr/bin/ffmpeg",
    ]
