"""What is on a host already, an interpreter, a directory, an environment, and who may use it."""

from __future__ import annotations

import os
import pwd
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import found_on_host
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import application

from tests.support.celery_faults.library import LIB
from tests.unit.shared.stack.healthy_model import app_with

ME = pwd.getpwuid(os.getuid()).pw_name
GROUPS = ("workers", "scheduler", "dashboard")


@pytest.fixture
def shop(tmp_path: Path) -> Path:
    """A directory with the module `shop.tasks`."""
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/__init__.py").touch()
    (tmp_path / "shop/tasks.py").touch()
    return tmp_path


@pytest.fixture
def venv(tmp_path: Path) -> Path:
    """What looks like an environment with some packages."""
    packages = tmp_path / "venv/lib/python3.13/site-packages"
    for name in ("celery-5.7.0", "kombu-5.7.0", "redis-8.1.0", "prometheus_client-0.26.0"):
        (packages / f"{name}.dist-info").mkdir(parents=True)
    (tmp_path / "venv/bin").mkdir()
    (tmp_path / "venv/bin/python").symlink_to(sys.executable)
    return tmp_path / "venv"


def test_nothing_is_looked_at_that_was_not_asked_for() -> None:
    assert found_on_host.inspect_application({}) == {}
    assert found_on_host.inspect_application({"user": "nobody", "module": "x"}) == {}


def test_an_interpreter_is_run() -> None:
    found = found_on_host.inspect_application({"python": sys.executable, "user": ME})
    version = ".".join(map(str, sys.version_info[:2]))
    assert found == {"python": {"path": sys.executable, "version": version}}
    assert found_on_host.inspect_application({"python": "/nowhere/python3"})["python"]["version"] == ""


def test_an_account_that_is_not_there_yet_is_nobody() -> None:
    assert found_on_host.account("no-such-account-yet") == "nobody"
    assert found_on_host.account(ME) == ME


@pytest.mark.parametrize(
    ("module", "fault"), [("shop.tasks:app", ""), ("shop", ""), ("hop", "has no module `hop`")]
)
def test_the_module_must_be_in_the_directory(module: str, fault: str, shop: Path) -> None:
    assert found_on_host.directory_fault(shop, module, ME) == fault


def test_a_directory_must_be_there_and_open_to_the_account(shop: Path) -> None:
    assert found_on_host.directory_fault(shop / "nowhere", "shop", ME) == "is not a directory there"
    if os.geteuid() == 0:
        shop.chmod(0o700)
        assert found_on_host.directory_fault(shop, "shop", "nobody") == "cannot be read by the user `nobody`"


def test_packages_are_found_without_running_anything(venv: Path) -> None:
    found = requirements.installed(venv)
    assert found == {
        "celery": "5.7.0",
        "kombu": "5.7.0",
        "redis": "8.1.0",
        "prometheus-client": "0.26.0",
    }


def judged(seen: dict[str, Any], **more: Any) -> list[str]:
    app = app_with({"name": "", "label": "app", "celery_set": "5.7", "flower": True, **more})
    faults = list(application.judge_application(seen, app, GROUPS, "web1"))
    assert all(fault.hint for fault in faults)
    return [fault.message for fault in faults]


def test_what_can_be_used_is_no_fault(venv: Path) -> None:
    packages = {"celery": "5.7.0", "kombu": "5.7.0", "redis": "8.1.0", "flower": "2.2.0"}
    seen = {
        "python": {"path": "/usr/bin/python3.12", "version": "3.12"},
        "existing": {"fault": ""},
        "venv": {"fault": "", "version": "3.13", "packages": packages},
    }
    assert judged(seen, source="existing:/srv/shop", venv="/srv/venv") == []
    assert judged({}) == []


@pytest.mark.parametrize(("version", "says"), [("3.10", "is Python 3.10 there"), ("", "cannot be run there")])
def test_an_interpreter_that_cannot_be_used_is_named(version: str, says: str) -> None:
    seen = {"python": {"path": "/usr/bin/python3.10", "version": version}}
    (message,) = judged(seen, python="3.10")
    assert message.startswith(f"`stack_app_python` is `3.10`: on host web1 `/usr/bin/python3.10` {says}")


def test_a_directory_that_cannot_be_used_is_named() -> None:
    seen = {"existing": {"fault": "is not a directory there"}}
    (message,) = judged(seen, source="existing:/srv/shop")
    assert message == "`stack_app_source` is `existing:/srv/shop`: on host web1 that is not a directory there"


@pytest.mark.parametrize(
    ("venv", "says"),
    [
        ({"fault": "has no `bin/python` that the user `celery` can run"}, "has no `bin/python`"),
        ({"version": "3.9"}, "has Python 3.9"),
        ({"packages": {"celery": "5.7.0"}}, "has no redis and no flower"),
    ],
)
def test_an_environment_that_cannot_be_used_is_named(venv: dict[str, Any], says: str) -> None:
    seen = {"venv": {"fault": "", "version": "3.13", "packages": {}, **venv}}
    (message,) = judged(seen, venv="/srv/venv")
    assert says in message


def test_only_hosts_of_the_application_are_asked_and_only_of_what_is_there() -> None:
    only = app_with({"name": "", "label": "app", "module": "shop"})
    app = {**only, "source": "existing:/srv/shop", "python": "3.12"}
    asked = {"name": "app", "user": "celery", "python": "3.12", "existing": "/srv/shop", "module": "shop"}
    assert application.probe_request([app], ("workers",)) == [asked]
    assert application.probe_request([app], ("brokers",)) == []
    assert application.probe_request([{**only, "source": ""}], GROUPS) == []
    named = application.probe_request([{**app, "name": "shop", "label": "shop"}], GROUPS)
    assert [(one["name"], one["user"]) for one in named] == [("shop", "celery-shop")]


def test_a_beat_that_is_to_be_one_of_several_is_asked_for_its_table() -> None:
    app = app_with({"name": "shop", "label": "shop", "beat": True})
    (asked,) = application.probe_request([app], GROUPS, beats=2)
    assert asked["beat"] == "stack-beat-shop"
    assert application.probe_request([app], GROUPS) == []
    assert application.probe_request([app], ("workers",), beats=2) == []
    (message,) = judged({"beat": {"table": "django_celery_beat.schedulers:DatabaseScheduler"}})
    assert "`beat_scheduler` of `app` on host web1 is `django_celery_beat" in message
    assert judged({"beat": {"table": ""}}) == []


@pytest.mark.parametrize(
    ("settings", "shared", "table"),
    [
        ("beat_scheduler='shop.tables:Table'", {}, "shop.tables:Table"),
        ("beat_scheduler='shop.tables:Table'", {found_on_host.SHARED: "yes"}, ""),
        ("enable_utc=True", {}, ""),
    ],
)
def test_the_table_of_a_lone_beat_is_what_its_application_says(
    settings: str, shared: dict[str, str], table: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "shop.py").write_text(
        f"from celery import Celery\napp = Celery('shop')\napp.conf.update({settings})\n", encoding="utf-8"
    )
    (tmp_path / "env").write_text(f"PYTHONPATH={LIB}\n", encoding="utf-8")
    definition = {
        "command": [str(Path(sys.executable).with_name("celery")), "-A", "shop", "beat"],
        "working_dir": str(tmp_path), "environment_file": str(tmp_path / "env"), "environment": shared,
    }  # fmt: skip
    recorded = {"stack-beat": {"definition": definition}}
    monkeypatch.setattr(supervisor, "recorded", lambda names: recorded)
    assert found_on_host.own_beat_scheduler("stack-beat") == table
    assert found_on_host.own_beat_scheduler("stack-beat-other") == ""


@pytest.mark.parametrize(
    ("mode", "is_own", "sudo_user", "is_refused"),
    [
        (0o755, False, "", False),
        (0o1777, False, "", False),
        (0o775, False, "", True),
        (0o555, True, "", True),
        (0o755, True, "nobody", False),
    ],
)
def test_root_starts_no_python_that_the_account_can_replace(
    tmp_path, monkeypatch, mode, is_own, sudo_user, is_refused
):
    tmp_path = tmp_path.resolve()
    python, link = tmp_path / "own/python", tmp_path / "python"
    python.parent.mkdir()
    python.touch(0o755)
    link.symlink_to(python)
    python.parent.chmod(mode)
    ids = {"user": 4711, "group": 4711, "extra_groups": [python.parent.stat().st_gid]}
    real_stat, started = Path.stat, []

    def stat(path, **options):
        fields = list(real_stat(path, **options))
        if path == python.parent and is_own:
            fields[4] = ids["user"]
        if tmp_path not in path.parents:
            fields[0] &= ~0o022
        return os.stat_result(fields)

    monkeypatch.setattr(Path, "stat", stat)
    monkeypatch.setenv("SUDO_USER", sudo_user)
    monkeypatch.setattr(found_on_host.import_check, "account", lambda user: ids)
    monkeypatch.setattr(found_on_host, "version", lambda path, user: "3.13")
    monkeypatch.setattr(found_on_host.uv, "full_version", lambda path: started.append(path) or (3, 13, 0))
    seen = found_on_host.inspect_application({"python": str(link), "user": "nobody"})
    faults = list(
        application.judge_application(seen, app_with({"name": "", "python": str(link)}), GROUPS, "web1")
    )
    assert (bool(faults), bool(started)) == (is_refused, not is_refused)
    assert all(f"can change `{python.parent}`" in fault.message for fault in faults)
