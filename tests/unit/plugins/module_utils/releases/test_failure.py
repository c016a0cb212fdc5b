"""Of all that a program printed, the line that says why it failed, and what to do about it."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import with_first_cause
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import libraries
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import failure
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.failure import Failure, explain

CHAINED = """
import atexit, sys
atexit.register(lambda: 1 / 0)

class Loud:
    def __del__(self):
        raise RuntimeError("while it went")

def read():
    try:
        import no_such_client
    except ImportError as error:
        raise ValueError("the cache cannot be set up") from error

loud = Loud()
try:
    read()
finally:
    print("closing down\\nbye")
"""


def run(program: str, release: Path) -> Failure:
    """What is made of a Python program that fails."""
    done = subprocess.run(
        [sys.executable, "-c", program], cwd=release, capture_output=True, text=True, env={"PATH": os.defpath}
    )
    assert done.returncode
    return explain((done.stdout + done.stderr).splitlines(), release)


def test_the_cause_is_the_exception_that_ended_the_program(tmp_path: Path) -> None:
    found = run(CHAINED, tmp_path)
    assert found.cause == "ValueError: the cache cannot be set up"
    # It says less than the exception that it came of.
    assert found.hint.startswith("if `no_such_client` is the project's own") and "no-such" not in found.hint
    assert found.cause in found.lines and len(found.lines) <= 20


def test_what_follows_the_cause_does_not_push_it_out(tmp_path: Path) -> None:
    lines = [
        "Traceback (most recent call last):",
        '  File "manage.py", line 1',
        "ValueError: no",
        *["tick"] * 99,
    ]
    found = explain(lines, tmp_path)
    assert found.cause == "ValueError: no" and found.cause in found.lines


def test_the_first_cause_of_a_long_chain_is_shown_with_its_path(tmp_path: Path) -> None:
    (tmp_path / "settings.py").write_text("import os\nKEY = os.environ['API_KEY']\n")
    deep = "def a(n): return b(n)\ndef b(n): return a(n - 1) if n else int('x')\n"
    found = run(f"{deep}try:\n    import settings\nexcept KeyError:\n    a(30)", tmp_path)
    place = f'  File "{tmp_path}/settings.py", line 2, in <module>'
    assert found.lines[:4] == [place, "    KEY = os.environ['API_KEY']", "…", "KeyError: 'API_KEY'"]
    assert found.lines[-1] == found.cause and len(found.lines) <= 20


def test_a_journal_is_cut_down_to_the_exceptions_and_has_no_ticks() -> None:
    lines = [
        *("Traceback (most recent call last):", '  File "/opt/rabbitry/current/shop.py", line 3', "    go()"),
        *("OSError: first", "", "During handling of the above exception, another exception occurred:", ""),
        *("Traceback (most recent call last):", '  File "/x/site-packages/a.py", line 1', "ValueError: last"),
        *("Main process exited", "Stopped"),
    ]
    prefix = "2026-11-23T19:00:42+00:00 web1 launch[1090]: "
    shown = [line.removeprefix(prefix) for line in with_first_cause([prefix + one for one in lines], 3)]
    assert shown == [*lines[1:4], "…", "ValueError: last", "…", "Stopped"]
    assert with_first_cause([*lines, *["served"] * 50], 3) == ["served"] * 3


ISSUES = """\
SystemCheckError: System check identified some issues:

ERRORS:
shop.Item.photo: (fields.E210) Cannot use ImageField because Pillow is not installed.
"""


@pytest.mark.parametrize(
    ("said", "cause"),
    [
        (ISSUES, " ".join(ISSUES.splitlines()[::3])),
        ("starts\nCommandError: two leaf nodes\nrun makemigrations --merge", "CommandError: two leaf nodes"),
        ("sh: 1: exec: manage: not found", "sh: 1: exec: manage: not found"),
        ("", ""),
    ],
)
def test_without_a_traceback_an_error_leads(said: str, cause: str, tmp_path: Path) -> None:
    assert explain(said.splitlines(), tmp_path).cause == cause


@pytest.mark.parametrize(
    ("said", "hint"),
    [
        ("ModuleNotFoundError: No module named 'PIL'", "`pillow`"),
        ("ModuleNotFoundError: No module named 'pkg_resources'", "`setuptools<81`"),
        ("ModuleNotFoundError: No module named 'django_filters'", "`django-filter`"),
        (
            "django.core.exceptions.ImproperlyConfigured: Set the DJANGO_SECRET_KEY environment variable",
            'celery_app_environment: {DJANGO_SECRET_KEY: "…"}',
        ),
        (
            "decouple.UndefinedValueError: API_URL not found. Declare it as envvar or define a default.",
            'celery_app_environment: {API_URL: "…"}',
        ),
        (
            'environs.exceptions.EnvError: Environment variable "GITHUB_USER" not set',
            'celery_app_environment: {GITHUB_USER: "…"}',
        ),
        (
            "pydantic_core._pydantic_core.ValidationError: 2 validation errors for Settings\n"
            "api_url\n  Field required [type=missing, input_value={}, input_type=dict]\n"
            "    For further information visit https://errors.pydantic.dev/2.11/v/missing\n"
            "token\n  Field required [type=missing, input_value={}, input_type=dict]",
            'celery_app_environment: {API_URL: "…", TOKEN: "…"}',
        ),
        (
            'connection to server at "10.0.0.5", port 5433 failed: Connection refused\n'
            "\tIs the server running on that host and accepting TCP/IP connections?",
            "nc -zv 10.0.0.5 5433 ",
        ),
        ('connection to server at "db" (10.0.0.5), port 5432 failed: timeout expired', "nc -zv db 5432 "),
        (
            'connection to server on socket "/run/postgresql/.s.PGSQL.5432" failed: No such file',
            "ls -l /run/postgresql/.s.PGSQL.5432 ",
        ),
        ('could not translate host name "db" to address: Name or service not known', "nc -zv db 5432 "),
        (
            "redis.exceptions.ConnectionError: Error 111 connecting to 127.0.0.1:6380. Connection refused.",
            "nc -zv 127.0.0.1 6380 ",
        ),
        (
            "MySQLdb.OperationalError: (2002, \"Can't connect to server on 'db' (115)\")",
            "nc -zv db 3306 ",
        ),
        (
            "MySQLdb.OperationalError: (2002, \"Can't connect to local MySQL server through socket "
            "'/run/mysqld/mysqld.sock' (2)\")",
            "ls -l /run/mysqld/mysqld.sock ",
        ),
        ('FATAL:  database "shop" does not exist', "sudo -u postgres createdb shop"),
        (
            "RuntimeError: Model class shop.cart.models.base.Item doesn't declare an explicit app_label",
            "add `shop.cart` to INSTALLED_APPS",
        ),
        ("TypeError: f() takes 1 positional argument", ""),
    ],
)
def test_usual_causes_have_a_way_out(said: str, hint: str, tmp_path: Path) -> None:
    lines = ["Traceback (most recent call last):", '  File "app.py", line 1, in <module>', *said.splitlines()]
    found = explain(lines, tmp_path).hint
    assert hint in found and bool(hint) == bool(found)


def test_a_missing_variable_is_told_from_a_missing_key(tmp_path: Path) -> None:
    assert run("import os; os.environ['API_URL']", tmp_path).hint == 'celery_app_environment: {API_URL: "…"}'
    assert run("{}['API_URL']", tmp_path).hint == ""


def test_a_write_into_a_release_is_told_where_to_write(tmp_path: Path) -> None:
    release, file = tmp_path / "releases/new", tmp_path / "celery.env"
    file.write_text('RABBITRY_DATA="/var/lib/rabbitry/data"\n')
    for said in (
        "sqlite3.OperationalError: unable to open database file",
        "sqlite3.OperationalError: attempt to write a readonly database",
        "PermissionError: [Errno 13] Permission denied: 'media/new.txt'",
        f"PermissionError: [Errno 13] Permission denied: '{release}/media'",
        f"OSError: [Errno 30] Read-only file system: '{tmp_path}/current/media'",
    ):
        hint = explain([said], release, str(file)).hint
        assert "release is read-only" in hint and "/var/lib/rabbitry/data" in hint
        assert f"celery_app_writable: [{'media' if 'media' in said else 'FOLDER'}]" in hint


def test_a_folder_elsewhere_is_to_be_declared(tmp_path: Path) -> None:
    said = ["PermissionError: [Errno 13] Permission denied: '/srv/no-such-media/new.txt'"]
    assert explain(said, tmp_path).hint == "celery_app_directories: [/srv/no-such-media]"
    made = ["Traceback (most recent call last):", "    os.mkdir(path)", said[0].replace("/new.txt", "")]
    assert explain(made, tmp_path).hint == "celery_app_directories: [/srv/no-such-media]"
    there = ["PermissionError: [Errno 13] Permission denied: '/dev/null'"]
    assert explain(there, tmp_path).hint == "ls -ld /dev/null"


def test_packages_of_the_system_are_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(libraries.versions, "manager", lambda root: "apt")
    monkeypatch.setattr(libraries.versions, "candidates", lambda root, names: {})
    said = "ImportError: failed to find libmagic.  Check your installation"
    assert (
        explain([said], tmp_path).hint == "celery_app_packages: [libmagic1]   # add this to the existing list"
    )


def test_a_missing_part_of_a_package_is_no_missing_package(tmp_path: Path) -> None:
    hint = explain(["ModuleNotFoundError: No module named 'socketio.asyncio_namespace'"], tmp_path).hint
    assert hint.startswith("`socketio` is there, but has no `asyncio_namespace`")


def test_the_second_try_of_find_app_is_not_the_cause(tmp_path: Path) -> None:
    start = ["Traceback (most recent call last):", '  File "x.py", line 1, in <module>']
    cause = "AttributeError: module 'os' has no attribute 'gone'"
    between = "During handling of the above exception, another exception occurred:"
    lines = [*start, cause, between, *start, "ModuleNotFoundError: No module named 'shop:app'"]
    assert explain(lines, tmp_path).cause == cause


def test_an_extension_may_need_the_superuser(tmp_path: Path) -> None:
    said = ['django.db.utils.ProgrammingError: permission denied to create extension "bloom"']
    assert """-c 'create extension "bloom"'""" in explain(said, tmp_path).hint


@pytest.mark.parametrize(
    "line",
    ["app.config_from_object('site_config'); app.conf.x", "app.loader.import_task_module('site_config')"],
)
def test_a_missing_module_of_settings_or_tasks_is_no_package(tmp_path: Path, line: str) -> None:
    hint = run(f"from celery import Celery\napp = Celery()\n{line}", tmp_path).hint
    assert "put site_config.py into its source" in hint and "requirements" not in hint


def test_a_package_that_the_settings_import_is_not_taken_for_them(tmp_path: Path) -> None:
    (tmp_path / "conf.py").write_text("import corsheaders\n")
    hint = run("from celery import Celery\nCelery().config_from_object('conf', force=True)", tmp_path).hint
    assert hint.startswith("add `django-cors-headers`")


def test_a_project_that_asks_for_its_own_version_is_told_to_be_installed(tmp_path: Path) -> None:
    hint = run("from importlib.metadata import version\nversion('my-shop')", tmp_path).hint
    assert hint.startswith("if `my-shop` is the project itself, write `celery_app_install: wheel`")


def test_a_module_in_another_folder_of_the_project_is_found(tmp_path: Path) -> None:
    (tmp_path / "backend").mkdir()
    (tmp_path / "backend/billing.py").write_text("import billing\n")
    assert "{PYTHONPATH: backend}" in run("import billing", tmp_path).hint
    assert "PYTHONPATH" not in run("import backend.billing", tmp_path).hint


def test_a_missing_time_zone_has_its_package_or_its_spelling(tmp_path, monkeypatch) -> None:
    def hint(zone: str) -> str:
        return explain([f"ValueError: Incorrect timezone setting: {zone}"], tmp_path).hint

    monkeypatch.setattr(failure, "ZONES", tmp_path / "tzdata.zi")
    assert hint("US/Pacific") == "celery_app_packages: [tzdata]"
    failure.ZONES.write_text("Z Europe/Berlin 0:53:28 - LMT 1893 Ap\nL America/Los_Angeles US/Pacific\n")
    assert "[tzdata-legacy]" in hint("US/Pacific") and "America/Los_Angeles" in hint("US/Pacific")
    assert hint("Europe/Berln") == "write a zone that exists, such as `Europe/Berlin`"


@pytest.mark.parametrize(
    ("path", "folder"),
    [("{}/logs/celery.log", "logs"), ("var/log/a.log", "var/log"), ("{}/a.ini", ""), ("/nowhere/a.log", "")],
)
def test_a_folder_that_the_release_lacks_is_named(tmp_path, path, folder) -> None:
    said = f"FileNotFoundError: [Errno 2] No such file or directory: '{path.format(tmp_path)}'"
    hint = explain([said], tmp_path).hint
    assert f"`celery_app_writable: [{folder}]`" in hint if folder else hint == ""
