"""From where an application comes to what a host gets, and every fault by the name of its decision."""

from __future__ import annotations

import io
import re
import tarfile
import zipfile
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.action import release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import DECISIONS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import application, checksums, wheel
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import CommandError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.git import Repository

# As the model calls the decisions of the only application.
NAMES = {name: DECISIONS[key] for name, key in application.KEYS.items()}
BUILD = '[build-system]\nrequires = ["hatchling"]\n'
WHEEL = "shop-1.4.2-py3-none-any.whl"


@pytest.fixture
def app(tmp_path: Path) -> Path:
    """A directory with the module `shop`."""
    (tmp_path / "app/shop").mkdir(parents=True)
    (tmp_path / "app/shop/__init__.py").write_text("app = 1\n")
    return tmp_path / "app"


@pytest.fixture
def built(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, ...]]:
    """What uv is told to build; it leaves a wheel."""
    told: list[tuple[str, ...]] = []

    def uv(_: Tools, *words: str) -> str:
        if words[0] != "build":
            return ""
        told.append(words)
        folder = next(word.removeprefix("--out-dir=") for word in words if word.startswith("--out-dir="))
        (Path(folder) / WHEEL).write_bytes(b"")
        return ""

    monkeypatch.setattr(Tools, "uv", uv)
    return told


def resolve(app: Path, source: str, **more: Any) -> application.Application:
    given: dict[str, Any] = {"module": "shop", "requirements": "", **more}
    decisions = application.Decisions(source=source, sample=app, names=NAMES, **given)
    return application.resolve(decisions, Tools(app.parent / "cache"))


def test_a_directory_is_copied(app: Path) -> None:
    found = resolve(app, str(app))
    assert (found.root, found.package, found.existing, found.faults) == (app, "", "", [])
    assert found.checksums == [checksums.digest(checksums.manifest_of(archive.read(app), app, None))]


def test_a_project_that_must_be_installed_is_built_once(app: Path, built: list[tuple[str, ...]]) -> None:
    (app / "src").mkdir()
    (app / "shop").rename(app / "src/shop")
    (app / "pyproject.toml").write_text(BUILD)
    before = archive.digest(archive.read(app))
    found = [resolve(app, str(app)) for _ in range(2)]
    assert [Path(one.package).name for one in found] == [WHEEL, WHEEL]
    assert (found[0].root, found[0].identity) == (None, before)
    assert len(built) == 1
    # A build leaves things in the folder that it is given.
    assert str(app) not in built[0]
    assert archive.digest(archive.read(app)) == before


def test_modules_in_src_are_there_when_nothing_can_be_built(app: Path) -> None:
    (app / "src").mkdir()
    (app / "shop").rename(app / "src/shop")
    assert resolve(app, str(app)).faults == []
    (app / "src").rename(app / "lib")
    assert "which is not in" in resolve(app, str(app)).faults[0].message
    assert resolve(app, str(app), install="copy").faults == []
    assert resolve(app, str(app), install="copy", module="other").faults


def test_a_link_that_leads_out_can_be_left_out(app: Path) -> None:
    (app / "media").symlink_to("/srv/media")
    (fault,) = resolve(app, str(app)).faults
    assert "points outside the source folder" in fault.message and "`stack_app_exclude`" in fault.hint
    assert resolve(app, str(app), exclude=["/media"]).faults == []


def test_what_cannot_be_built_is_refused(app: Path) -> None:
    (fault,) = resolve(app, str(app), install="wheel").faults
    assert fault.message.startswith(
        f"`stack_app_source` is `{app}`: it has no pyproject.toml with a `[build-system]`"
    )
    assert fault.hint == "write `stack_app_install: copy`"


# What backends print, above uv's own last lines.
NPM = "FileNotFoundError: [Errno 2] No such file or directory: 'npm'"
VERSION = "LookupError: setuptools-scm was unable to detect version for /srv/shop."
HEADER = "x.c:1:10: fatal error: Python.h: No such file or directory"
FAILED = ["error: Failed to build `/srv/shop`", "  cause: The build backend returned an error"]


@pytest.mark.parametrize(
    ("log", "says", "hint"),
    [
        (["Traceback", NPM, *FAILED], NPM, "uv build --wheel"),
        ([VERSION, "", "Make sure you're building", *FAILED], VERSION, "SETUPTOOLS_SCM_PRETEND_VERSION"),
        ([HEADER, "error: command 'gcc' failed", *FAILED], "fatal error: Python.h", "uv build --wheel"),
        (["error: command 'gcc' failed: No such file", *FAILED], "error: command 'gcc' failed", "uv build"),
        (["sh: 1: npm: not found", "CalledProcessError: 127", *FAILED], "sh: 1: npm: not found", "uv build"),
        ([*FAILED, "  cause: Because hatchling was not found"], "Because hatchling was", "uv build"),
        ([], "`uv build` failed: error: x", "uv build"),
    ],
)
def test_a_build_that_fails_says_why(
    log: list[str], says: str, hint: str, app: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(*_: object) -> str:
        raise CommandError("`uv build` failed: error: x", log=log)

    monkeypatch.setattr(Tools, "uv", fail)
    (app / "pyproject.toml").write_text(BUILD)
    (fault,) = resolve(app, str(app), install="wheel").faults
    assert f"it cannot be built: {says}" in fault.message
    assert fault.hint.startswith(hint)
    assert fault.as_dict().get("log", []) == log


def packed(folder: Path, name: str, *files: str) -> Path:
    path = folder / name
    if name.endswith(".tar.gz"):
        with tarfile.open(path, "w:gz") as tar:
            for file in files:
                tar.addfile(tarfile.TarInfo(f"shop-1.4.2/{file}"), io.BytesIO())
    else:
        with zipfile.ZipFile(path, "w") as zipped:
            for file in files:
                zipped.writestr(file, "")
    return path


def test_a_wheel_is_installed_as_it_is(app: Path) -> None:
    path = packed(app.parent, WHEEL, "shop/__init__.py")
    found = resolve(app, str(path))
    assert (found.package, found.root, found.faults) == (str(path), None, [])
    assert found.identity == wheel.checksum(path)


def test_a_source_archive_is_built(app: Path, built: list[tuple[str, ...]]) -> None:
    path = packed(app.parent, "shop-1.4.2.tar.gz", "src/shop/__init__.py")
    found = resolve(app, str(path))
    assert Path(found.package).name == WHEEL
    assert built[0][-1] == str(path)


@pytest.mark.parametrize(
    ("name", "module", "says"),
    [
        (WHEEL, "hop", "`stack_app_module` is `hop`, which is not in"),
        ("shop.whl", "shop", "is not the name of a package file"),
        ("shop-2-py3-none-any.whl", "shop", "there is no file"),
    ],
)
def test_an_archive_that_cannot_be_used_is_refused(name: str, module: str, says: str, app: Path) -> None:
    if "-2-" not in name:
        packed(app.parent, name, "shop/__init__.py")
    (fault,) = resolve(app, str(app.parent / name), module=module).faults
    assert says in fault.message and fault.hint


def test_a_damaged_wheel_is_refused(app: Path) -> None:
    (app.parent / WHEEL).write_text("no zip")
    (fault,) = resolve(app, str(app.parent / WHEEL)).faults
    assert "it is not a valid package file" in fault.message


def test_a_package_and_a_place_on_the_host_need_nothing_here(app: Path) -> None:
    assert resolve(app, "shop==1.4.2").package == "shop==1.4.2"
    found = resolve(app, "existing:/srv/shop")
    assert (found.existing, found.root, found.package, found.faults) == ("/srv/shop", None, "", [])


@pytest.mark.parametrize(("package", "requirements"), [("shop==1.4.2", ""), ("", "requirements.txt")])
def test_nothing_is_installed_into_an_environment_of_the_host_s_own(
    package: str, requirements: str, app: Path
) -> None:
    (app / "requirements.txt").write_text("requests\n")
    given = {"locate": lambda path: str(app / path), "venv": "/srv/venv", "requirements": requirements}
    (fault,) = resolve(app, package or str(app), **given).faults
    assert fault.message.startswith("`stack_app_venv` is `/srv/venv`, and `")
    # Its own requirements are for whoever made that environment.
    assert resolve(app, str(app), venv="/srv/venv").faults == []


def test_the_source_tells_which_celery_it_requires(app: Path) -> None:
    (app / "requirements.txt").write_text("celery[redis]==5.4.0\nkombu<5.7\nrequests==2.34.2\n")
    assert resolve(app, str(app)).celery == {"celery": "5.4.0", "kombu": "5.6"}


def test_a_lock_and_its_changes_are_in_the_checksums(app: Path) -> None:
    (app / "requirements.txt").write_text("requests\n")
    outside = app.parent / "requirements.txt"
    outside.write_text("requests\n")
    before = resolve(app, str(app), requirements=str(outside)).checksums
    outside.write_text("requests>2\n")
    assert resolve(app, str(app), requirements=str(outside)).checksums != before


@pytest.mark.parametrize("login", ["user:s3cret", "user:s3cret words", "o'neil:s3cret"])
def test_a_login_in_an_address_that_is_refused_is_not_shown(app: Path, login: str) -> None:
    (fault,) = resolve(app, f"https://{login}@host/shop.whl").faults
    assert re.match(r"`stack_app_source` is `https://(o'neil:)?\*\*\*@host/shop.whl`", fault.message)


def test_the_release_of_a_package_is_a_place_to_work_in() -> None:
    one, two = release.installed("shop==1.4.2"), release.installed("shop==1.4.3")
    assert [entry.name for entry in one] == ["SOURCE"]
    assert archive.digest(one) != archive.digest(two)


def test_a_folder_of_a_repository_is_in_it(app: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (app.parent / "tree/app").mkdir(parents=True)
    (app.parent / "tree/app/shop.py").write_text("")
    (app.parent / "tree/link").symlink_to(app)
    monkeypatch.setattr(Repository, "checkout", lambda _: (app.parent / "tree", "abcdef0" * 6))
    assert resolve(app, "git+file:///srv/x@main#subdirectory=app").root == app.parent / "tree/app"
    for folder in ("link", "nowhere"):
        (fault,) = resolve(app, f"git+file:///srv/x@main#subdirectory={folder}").faults
        assert f"there is no folder `{folder}` at abcdef0" in fault.message


def test_a_hint_for_a_repository_is_for_a_clone_of_it(app: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    text = '[project]\nname = "shop"\ndependencies = ["a"]\n[tool.uv.sources]\na = { path = "a" }\n'
    (app / "pyproject.toml").write_text(text)
    monkeypatch.setattr(Repository, "checkout", lambda _: (app, "abcdef0" * 6))
    (fault,) = resolve(app, "git+file:///srv/x@main").faults
    assert fault.hint == "uv lock   # in a clone of it; commit what changes"


def test_only_the_newest_wheels_are_kept(
    app: Path, built: list[tuple[str, ...]], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(wheel, "KEPT", 2)
    (app / "pyproject.toml").write_text(BUILD)
    for number in range(4):
        (app / "shop/__init__.py").write_text(f"app = {number}\n")
        assert Path(resolve(app, str(app), install="wheel").package).exists()
    assert len(list((app.parent / "cache/wheels").iterdir())) == 2


def test_a_module_may_be_in_the_virtualenv_or_in_a_required_package(app: Path) -> None:
    (app / "requirements.txt").write_text("Wiki==1\nshop\n")
    assert not resolve(app, str(app), module="forum.jobs", venv="/srv/venv").faults
    assert not resolve(app, str(app), module="wiki.jobs").faults
    assert all(resolve(app, str(app), module=name).faults for name in ("forum.jobs", "shop.jobs"))


def test_constraints_go_to_the_host_and_decide_the_celery(app: Path) -> None:
    (app / "requirements.txt").write_text("celery\n")
    assert "`stack_app_constraints`" in resolve(app, str(app), constraints=["pins.txt"]).faults[0].message
    (app / "pins.txt").write_text("celery==5.4.0\n")
    found = resolve(app, str(app), constraints=["pins.txt"])
    assert found.celery == {"celery": "5.4.0"} and next(iter(found.packages.files)) in found.packages.wanted
