"""Every way in takes the Pythons of supported.json, and a clone on Windows has scripts that run."""

from __future__ import annotations

import re
import subprocess
import tomllib
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.evidence import probe
from ansible_collections.rabbitry.stack.plugins.module_utils.version import numbers
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import uv
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import PYTHONS
from packaging.specifiers import SpecifierSet

from rabbitry.__main__ import NEWEST_PYTHON
from tests.support.repository import load, text


def test_inv_takes_them() -> None:
    assert re.findall(r"^versions='(.*)'", text("inv"), re.M) == [" ".join(reversed(PYTHONS))]


def test_the_package_takes_them() -> None:
    required = SpecifierSet(tomllib.loads(text("pyproject.toml"))["project"]["requires-python"])
    assert [f"3.{minor}" for minor in range(30) if f"3.{minor}.1" in required] == PYTHONS
    assert numbers(PYTHONS[-1]) == NEWEST_PYTHON


def test_hosts_take_them_before_any_other() -> None:
    *named, first, second = load("inventory/group_vars/all/connection.yml")[
        "ansible_interpreter_python_fallback"
    ]
    assert (first, second) == ("/usr/bin/python3", "python3")
    wanted = [f"{folder}python{version}" for folder in ("", "/opt/homebrew/bin/") for version in PYTHONS]
    assert sorted(named) == sorted(wanted)
    assert probe.PYTHON == uv.OLDEST == numbers(PYTHONS[0])


def test_git_for_windows_checks_scripts_out_with_their_line_ends(tmp_path: Path) -> None:
    names = [".gitattributes", "inv", "roles/service/files/launch", "rabbitry/__main__.py"]
    for name in names:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text(name), encoding="utf-8")
    for words in (["init", "-q"], ["add", "."], ["checkout-index", "--all", "--prefix=clone/"]):
        subprocess.run(["git", "-c", "core.autocrlf=true", *words], cwd=tmp_path, check=True, timeout=30)
    assert [name for name in names if b"\r" in (tmp_path / "clone" / name).read_bytes()] == []
