"""`new app` for a package that needs a site's own files: it writes their folder, whatever the package is."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from rabbitry.commands.setup.new import new
from rabbitry.controller import programs
from rabbitry.errors import StackError
from tests.unit.shared.projects.layouts import laid

PACKAGE = {
    "mill-2.1.dist-info/METADATA": "Name: mill\nVersion: 2.1\nRequires-Dist: base-settings>=1\n"
    "Requires-Dist: mill[ldap]; extra == 'all'\n",
    "mill-2.1.dist-info/entry_points.txt": "[console_scripts]\nmill-ctl = mill.cli:main\n",
    "mill/__init__.py": "",
    "mill/work.py": 'from celery import Celery\nqueue = Celery("mill")\n',
}
WITH_SETUP = {
    "mill/__init__.py": "import os, runpy\ndef setup(path=None):\n"
    '    os.environ["DJANGO_SETTINGS_MODULE"] = "mill_config"\n'
    '    print(runpy.run_path(os.getenv("MILL_CONFIG", "/etc/mill/mill_config.py"))["INSTALLED_APPS"])\n',
    "mill/defaults.py": 'INSTALLED_APPS = ["flour"]\n',
}
WITH_OVERRIDES = {
    "mill/config.py": 'import os\nSECRET_KEY = os.environ.get("MILL_SECRET_KEY")\nfrom mill_config import *\n'
}


def new_app(root: Path, files, monkeypatch):
    """The variables that `new app` writes for a package with these files."""

    def install(words, **_):
        laid(Path(words[-2].partition("=")[2]), {**PACKAGE, **files})
        return programs.Answer(0, "", "")

    monkeypatch.setattr(programs, "run", install)
    monkeypatch.setattr("rabbitry.projects.membership.running_here", lambda _: {})
    new("app shop", "mill[ldap]>=2", root)
    return yaml.safe_load((root / "inventory/group_vars/shop.yml").read_text())


def test_the_start_module_runs_the_packages_setup_with_the_sites_settings(tmp_path, monkeypatch, capsys):
    values, site = new_app(tmp_path, WITH_SETUP, monkeypatch), tmp_path / "sites/shop"
    assert (values["stack_app_source"], values["stack_app_module"]) == (str(site), "start")
    assert (site / "requirements.txt").read_text() == "mill[ldap]==2.1\n"
    assert "stack_app_django_settings" not in values
    assert "stack_app_release_commands, by its command `mill-ctl`" in capsys.readouterr().out
    laid(tmp_path / "installed", {**PACKAGE, **WITH_SETUP})
    variables = {**values["stack_app_environment"], "PYTHONPATH": str(tmp_path / "installed")}
    del variables["DJANGO_SETTINGS_MODULE"]
    command = [sys.executable, "-W", "ignore", "-c", "import start; print(start.app.main)"]
    done = subprocess.run(
        command, cwd=site, env=variables, capture_output=True, text=True, timeout=60, check=True
    )
    assert done.stdout.split() == ["['flour']", "mill"]


def test_a_package_that_imports_the_sites_settings_gets_them_and_its_key(tmp_path, monkeypatch):
    values = new_app(tmp_path, WITH_OVERRIDES, monkeypatch)
    assert "import" not in (tmp_path / "sites/shop/mill_config.py").read_text()
    assert "secret_key" in values["stack_app_environment"]["MILL_SECRET_KEY"]


def test_settings_that_belong_into_the_package_get_a_name_outside_of_it(tmp_path, monkeypatch):
    naming = {"mill/cli.py": 'import os\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", "mill.settings")\n'}
    values = new_app(tmp_path, naming, monkeypatch)
    assert values["stack_app_environment"] == {"DJANGO_SETTINGS_MODULE": "site_settings"}
    assert (tmp_path / "sites/shop/site_settings.py").is_file()


@pytest.mark.parametrize(
    "files",
    [{}, {**WITH_OVERRIDES, "mill_config.py": ""}, {"mill/config.py": "from base_settings import *\n"}],
    ids=["no settings", "its own", "a dependency's"],
)
def test_a_package_that_starts_by_itself_stays_the_source(tmp_path, monkeypatch, files):
    assert new_app(tmp_path, files, monkeypatch)["stack_app_source"] == "mill[ldap]>=2"
    assert not (tmp_path / "sites").exists()


def test_a_sites_file_is_never_overwritten(tmp_path, monkeypatch):
    laid(tmp_path, {"sites/shop/mill_config.py": "mine"})
    with pytest.raises(StackError, match=r"mill_config\.py` exists already"):
        new_app(tmp_path, WITH_SETUP, monkeypatch)
    assert not (tmp_path / "inventory").exists()
