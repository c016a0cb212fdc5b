"""What the machine that runs Ansible sends along for an environment is where uv looks for it."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import build, requirements
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.build import Recipe
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.pythons import Python

PYTHON = Python("/usr/bin/python3", "3.13")
WHEEL = "shop-1.4.2-py3-none-any.whl"


@pytest.fixture
def params(tmp_path: Path) -> dict[str, Any]:
    """Arguments of the module `venv` with an archive of the application's wheel and another package."""
    files = [archive.Entry(name, "file", b"zip") for name in (WHEEL, "ab12/rates-1.2-py3-none-any.whl")]
    (tmp_path / "files.tar.gz").write_bytes(archive.pack(files))
    names = ("lock", "requirements", "leading", "own_lock", "python", "ca_file", "index", "package_digest")
    sent = {"archive": f"{tmp_path}/files.tar.gz", "package": WHEEL, "uv": "/usr/bin/true"}
    return {**dict.fromkeys(names, ""), **sent}


def test_own_packages_are_where_their_lines_say(params: dict[str, Any], tmp_path: Path) -> None:
    program = build.uv_for(params, tmp_path, "", Ledger("celery_app", tmp_path / "ledger"))
    place = Path(program.environment[requirements.SENT])
    assert (place / "ab12/rates-1.2-py3-none-any.whl").read_bytes() == b"zip"
    assert Path(Recipe.of(params, PYTHON).install) == place / WHEEL
    assert Path(Recipe.of(params, PYTHON).install).is_file()


@pytest.mark.parametrize(("own_lock", "expected"), [("a==1", "unsafe-best-match"), ("", None)])
def test_every_index_is_asked_only_for_versions_that_are_locked(
    own_lock: str,
    expected: str | None,
    params: dict[str, Any],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delenv("UV_INDEX_STRATEGY", raising=False)
    given = {**params, "own_lock": own_lock}
    program = build.uv_for(given, tmp_path, "", Ledger("celery_app", tmp_path / "ledger"))
    assert program.environment.get("UV_INDEX_STRATEGY") == expected


def test_a_package_of_an_index_is_installed_by_its_name(params: dict[str, Any]) -> None:
    assert Recipe.of({**params, "archive": None, "package": "shop==1.4.2"}, PYTHON).install == "shop==1.4.2"


@pytest.mark.parametrize(("cached", "expected"), [(0o600, 0o644), (0o700, 0o755), (0o666, 0o644)])
def test_modes_do_not_come_from_the_cache_of_uv(params, tmp_path, monkeypatch, cached, expected):
    environment, outside = tmp_path / "venv", tmp_path / "python"
    module = environment / "lib/module.py"
    module.parent.mkdir(parents=True)
    outside.touch(0o700)
    (environment / "python").symlink_to(outside)

    def install(*_):
        module.touch()
        module.chmod(cached)

    monkeypatch.setattr(build.PackageInstaller, "install", install)
    monkeypatch.setattr(build, "compile_bytecode", lambda _: None)
    build.fill(environment, Recipe.of(params, PYTHON), Mock(run=lambda *_: ""))
    assert module.stat().st_mode & 0o777 == expected
    assert outside.stat().st_mode & 0o777 == 0o700, "a link is not followed"


def test_modules_get_bytecode_and_the_tests_of_packages_do_not(tmp_path):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python").symlink_to(sys.executable)
    for name in (
        "shop/tasks.py",
        "shop/testing/a.py",
        "shop/tests/b.py",
        "shop/core/test/c.py",
        "shop/bad.py",
    ):
        path = tmp_path / "lib/python3/site-packages" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("{{ template" if "bad" in name else "")
    build.compile_bytecode(tmp_path)
    assert {path.name.partition(".")[0] for path in tmp_path.rglob("*.pyc")} == {"tasks", "a"}
