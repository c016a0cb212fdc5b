"""A copied project has the commands that it has in the developer's virtual environment."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import application
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.commands import Tools

from rabbitry.dev.packages import lines_to_install
from tests.unit.shared.projects.layouts import laid

PROJECT = '[project]\nname = "shop"\nversion = "1"\n'
SCRIPTS = f'{PROJECT}[project.scripts]\nshopctl = "shop.cli:main"\n'
CODE = {"shop/__init__.py": "", "shop/cli.py": "def main():\n    print('sold')\n"}


def packages(root, given):
    laid(root / "app", {**CODE, "requirements.txt": "", **given})
    decisions = application.Decisions(source=str(root / "app"), module="shop", requirements="", sample=root)
    found = application.resolve(decisions, Tools(root / "cache"))
    assert not found.faults
    return found.packages


@pytest.mark.parametrize(
    "given",
    [
        {"pyproject.toml": SCRIPTS},
        {"pyproject.toml": SCRIPTS.replace(":main", ":main [till]")},
        {"pyproject.toml": '[tool.poetry.scripts]\nshopctl = "shop.cli:main"\n'},
        {"pyproject.toml": '[tool.poetry.scripts]\nshopctl = {callable = "shop.cli:main"}\n'},
        {"setup.cfg": "[options.entry_points]\nconsole_scripts =\n  shopctl = shop.cli:main\n"},
    ],
)
def test_the_command_runs_the_code_of_the_release(tmp_path, given):
    (wheel,) = packages(tmp_path, given).files.values()
    where = (f"--python={sys.executable}", f"--target={tmp_path}/venv")
    Tools(tmp_path / "cache").uv("pip", "install", "--offline", "--no-cache", *where, wheel)
    path = {"PYTHONPATH": str(tmp_path / "app")}
    assert subprocess.check_output([tmp_path / "venv/bin/shopctl"], env=path) == b"sold\n"


def test_a_lock_keeps_its_hashes_and_the_users_environment_gets_nothing(tmp_path):
    lock = f"celery==5.5.3 --hash=sha256:{'0' * 64}"
    lines = requirements.lines(packages(tmp_path, {"pyproject.toml": SCRIPTS, "requirements.txt": lock}).lock)
    assert len(lines) == 2 and requirements.are_hashed(lines)
    assert [line.name for line in lines_to_install(lines, None, {})] == ["celery"]


def test_only_other_entry_points_need_another_environment(tmp_path):
    texts = SCRIPTS, SCRIPTS.replace('"1"', '"2"'), f'{SCRIPTS}[project.entry-points.tills]\na = "shop"\n'
    first, bumped, more = (
        packages(tmp_path / str(at), {"pyproject.toml": text}).wanted for at, text in enumerate(texts)
    )
    assert first == bumped != more


@pytest.mark.parametrize(
    "given",
    [
        {"pyproject.toml": PROJECT},
        {"pyproject.toml": SCRIPTS.replace("shop.cli", "elsewhere")},
        {"pyproject.toml": SCRIPTS.replace("shopctl", "celery")},
        {"pyproject.toml": SCRIPTS.replace("shopctl", "python3")},
        {"pyproject.toml": SCRIPTS.replace("shopctl", '"shop/ctl"')},
        {"pyproject.toml": SCRIPTS.replace(":main", "")},
        {"pyproject.toml": SCRIPTS.replace(":main", ":main()")},
        {"pyproject.toml": SCRIPTS.replace(":main", ":app --reload")},
        {"pyproject.toml": f'{PROJECT}[project.entry-points.gui_scripts]\ntill = "shop.cli"\n'},
        {"pyproject.toml": SCRIPTS, "requirements.txt": "shop==1\n"},
        {"setup.cfg": "no section"},
    ],
)
def test_other_projects_keep_their_packages(tmp_path, given):
    assert not packages(tmp_path, given).files
