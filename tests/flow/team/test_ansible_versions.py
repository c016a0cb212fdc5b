"""The commands work with each series of ansible-core, with the oldest Celery, and in Python 3.15."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

UP = 400
# Debian 13's Python runs them all.
SERIES = ("2.19", "2.20", "2.21", "2.22")
# What depends on how Ansible treats modules, secrets and variables.
UNIT_TESTS = (
    "plugins/action/test_from_disk.py",
    "plugins/plugin_utils/inventory/test_variable_files.py",
    "rabbitry/hosts/test_inventory_with_vault.py",
)


@pytest.fixture(scope="module")
def checkout() -> Iterator[Checkout]:
    with Checkout.fresh("ansible-versions") as fresh:
        fresh.inv("up", seconds=UP)
        yield fresh


def install(checkout: Checkout, *packages: str) -> None:
    command = [".venv/bin/uv", "pip", "install", "--quiet", "--system-certs", *packages]
    checkout.host.run(command, cwd=CLONE, seconds=120)


def series(checkout: Checkout) -> str:
    found = re.search(r"core (\d+\.\d+)", checkout.host.run(".venv/bin/ansible --version", cwd=CLONE).out)
    return found[1] if found else ""


def complaints(checkout: Checkout) -> str:
    """Ansible's deprecations, and its warnings about plugins, in the logs of all runs."""
    pattern = r"^\[(DEPRECATION WARNING|WARNING\]: .*(callback|plugin|reserved))"
    return checkout.host.run(["grep", "-rhE", pattern, ".state/local/log"], cwd=CLONE, check=False).out


def test_the_lock_has_the_newest_series(checkout: Checkout) -> None:
    assert series(checkout) == SERIES[-1]


@pytest.mark.parametrize("wanted", SERIES)
def test_a_series_changes_a_setting(checkout: Checkout, wanted: str) -> None:
    install(checkout, f"ansible-core=={wanted}.*")
    assert series(checkout) == wanted
    checkout.host.write(
        f"{CLONE}/inventory/group_vars/local.yml", f"stack_app_environment: {{SERIES: {wanted}}}"
    )
    checkout.inv("up", seconds=UP)
    assert re.search(rf"^SERIES=\W?{wanted}\b", checkout.host.read("/etc/rabbitry/celery.env"), re.M)
    assert complaints(checkout) == ""
    tests = [f"tests/unit/{name}" for name in UNIT_TESTS]
    options = ["--quiet", "--noconftest", "--override-ini=markers=ci"]
    checkout.host.run([".venv/bin/pytest", *options, *tests], cwd=CLONE, seconds=UP)


def test_the_oldest_celery_is_a_client_of_the_stack(checkout: Checkout) -> None:
    install(checkout, "celery==5.3.*", "kombu==5.3.*")
    checkout.inv("smoke", seconds=UP)
    checkout.inv("tasks")


def test_a_machine_with_only_python_3_15(checkout: Checkout, tmp_path: Path) -> None:
    if not shutil.which("micromamba"):
        pytest.skip("micromamba is not installed, which would bring Python 3.15")
    options = ["--yes", "--quiet", "--override-channels", "--channel=conda-forge"]
    options += [f"--prefix={tmp_path}/python", "--relocate-prefix=/opt/python"]
    subprocess.run(["micromamba", "create", *options, "python=3.15"], check=True, timeout=600, umask=0o022)
    checkout.host.copy_in(tmp_path / "python", "/opt/python")
    checkout.host.run("mkdir /opt/others && cp -s /usr/bin/* /opt/others 2>/dev/null; rm /opt/others/python*")
    checkout.host.run(["rm", "-r", ".venv"], cwd=CLONE)
    only = {"PATH": "/opt/others:/usr/sbin:/opt/python/bin"}
    # `./inv` always looks in /usr/bin. Without its wheel of pip, the system's Python makes no environment.
    checkout.host.run("mv /usr/share/python-wheels /opt")
    checkout.inv("--version", seconds=UP, env=only)
    checkout.host.run("mv /opt/python-wheels /usr/share")
    checkout.inv("up", "--check", seconds=UP, env=only)
    assert checkout.host.run(".venv/bin/python -V", cwd=CLONE).out.startswith("Python 3.15")
    checkout.inv("up", seconds=UP, env=only)
    checkout.inv("smoke", seconds=UP, env=only)
    assert complaints(checkout) == ""
