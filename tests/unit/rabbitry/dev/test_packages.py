"""Which folder and environment `dev` takes, and what it installs into the user's."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import pythons
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import lines

from rabbitry.dev import folder
from rabbitry.dev.packages import Needed, Packages, lines_to_install
from rabbitry.errors import StackError


def venv(path: Path, *packages: str) -> Path:
    for name in ("bin", *(f"lib/python3.13/site-packages/{one}-1.0.dist-info" for one in packages)):
        (path / name).mkdir(parents=True)
    for name in ("pyvenv.cfg", "bin/python"):
        (path / name).touch()
    return path


def test_the_projects_environment_comes_before_the_active_one(tmp_path: Path) -> None:
    (project := tmp_path / "repository/shop").mkdir(parents=True)
    (project.parent / ".git").mkdir()
    active, tools = venv(tmp_path / "active", "celery"), venv(tmp_path / ".venv", "invoke")
    assert folder.own_venv(project, {"VIRTUAL_ENV": str(tools)}) is None
    assert folder.own_venv(project, {"VIRTUAL_ENV": str(active)}) == active
    above = venv(project.parent / ".venv", "celery")
    assert folder.own_venv(project, {}) is None
    (project.parent / "uv.lock").touch()
    assert folder.own_venv(project, {"VIRTUAL_ENV": str(active)}) == above


def test_an_environment_with_too_old_a_python_is_passed_over(tmp_path: Path) -> None:
    lib = venv(tmp_path / ".venv", "celery") / "lib"
    (lib / "python3.13").rename(lib / "python3.10")
    assert folder.own_venv(tmp_path, {}) is None


def test_for_a_source_from_git_the_clone_is_the_working_folder(tmp_path: Path) -> None:
    (inside := tmp_path / "src/shop/orders").mkdir(parents=True)
    assert folder.working_folder(Path("/git+https:/x"), "shop.celery:app", tmp_path) == tmp_path
    assert folder.working_folder(Path("/git+https:/x"), "shop.celery:app", inside) == tmp_path
    with pytest.raises(StackError, match="has no module `blog`"):
        folder.working_folder(Path("/git+https:/x"), "blog", tmp_path)


def test_missing_and_changed_packages_are_installed_and_the_users_own_version_stays() -> None:
    before, now = lines("a==1\nb==1\n"), lines("--index-url https://x\na==1\nb==2\nc==1\n")
    installed = {"a": "7", "b": "1"}
    assert [line.text for line in lines_to_install(now, before, installed)] == ["b==2", "c==1"]
    assert [line.text for line in lines_to_install(now, None, installed)] == ["c==1"]


def test_an_installed_member_of_the_workspace_is_not_replaced_by_its_wheel() -> None:
    member = lines("lib @ file://${RABBITRY_FILES}/lib-2-py3-none-any.whl")
    assert (lines_to_install(member, [], {"lib": "1"}), lines_to_install(member, [], {})) == ([], member)


def test_a_python_that_cannot_load_the_files_of_dev_is_named(tmp_path: Path) -> None:
    lib = venv(tmp_path / ".venv", "celery") / "lib"
    (lib / "python3.13").rename(lib / "python3.8")
    assert folder.own_venv(tmp_path, {}, tmp_path) == lib.parent
    (lib / "python3.8").rename(lib / "python3.7")
    with pytest.raises(StackError, match=r"\.venv has Python 3\.7, and `dev` needs 3\.8 or newer"):
        folder.own_venv(tmp_path, {}, tmp_path)


@pytest.mark.parametrize(
    ("pin", "allowed", "downloads", "chosen"),
    [
        ("5.3.1", {}, True, "3.11"),
        ("5.3.1", {}, False, "usual"),
        ("5.3.1", {"3.13": [0, 99]}, True, "usual"),
        ("5.7.0", {}, True, "usual"),
    ],
)
def test_an_old_celery_gets_the_python_of_its_time_if_that_can_be_had(
    monkeypatch, tmp_path: Path, pin: str, allowed: dict, downloads: bool, chosen: str
) -> None:
    def download(*_: object) -> None:
        if not downloads:
            raise StackError("no network", "")

    monkeypatch.setattr(
        pythons, "choose", lambda _, wanted, __: pythons.Python("", wanted or "usual", wanted)
    )
    monkeypatch.setattr(pythons, "download", download)
    description = SimpleNamespace(directory=tmp_path, home=tmp_path, python="", python_mirror="")
    needed = Needed("5.6", "", f"celery[redis]=={pin}\n", "", "", {}, {"versions": allowed})
    assert (
        Packages(None, "app", description, tmp_path, None, tmp_path)._python(needed, None).version == chosen
    )
