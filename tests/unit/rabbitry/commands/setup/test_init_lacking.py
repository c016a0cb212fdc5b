"""`init --env` names what only the developer's machine has, and is silent about what a server gets too."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.projects.user_machine import Machine, here
from tests.unit.shared.projects.working import APP, PYTHON, needs, project, screen

__all__ = ["here"]
pytestmark = pytest.mark.ci

MIDDLEWARE = 'MIDDLEWARE = ["noise.middleware.Noise"]'
PYPROJECT = '[project]\nname = "shop"\ndependencies = ["celery"]\n'
URL = 'URL = os.environ["DATABASE_URL"]\n'


def install(shop: Path, name: str, package: str = "") -> None:
    packages = shop / f".venv/lib/python{PYTHON}/site-packages"
    files = {f"{name}/__init__.py": "", f"{name}/middleware.py": ""}
    files |= {
        f"{name}-1.dist-info/RECORD": "".join(f"{file},,\n" for file in files),
        f"{name}-1.dist-info/METADATA": f"Name: {package or name}\nVersion: 1\n",
    }
    for file, text in files.items():
        (packages / file).parent.mkdir(exist_ok=True)
        (packages / file).write_text(text)


def settings(shop: Path) -> dict:
    return yaml.safe_load((shop / SETTINGS).read_text())


def lacking(here: Machine, shop: Path) -> list[str]:
    return [need["name"] + "?" * ("optional" in need) for need in needs(here, shop)]


@pytest.mark.parametrize(
    ("code", "files", "found"),
    [
        (MIDDLEWARE, {}, ["noise"]),
        ('STORAGES = {"static": {"BACKEND": "noise.middleware.Storage"}}', {}, ["noise"]),
        ('INSTALLED_APPS = ["noise"]', {}, ["noise"]),
        ("def make():\n    import noise\nmake()", {}, ["noise?"]),
        (f"if os.name:\n    {MIDDLEWARE}", {}, ["noise?"]),
        (MIDDLEWARE, {"requirements.txt": "celery\nnoise\n"}, []),
        (MIDDLEWARE, {"requirements-dev.txt": "noise\n"}, ["noise"]),
        (f"if os.name:\n    {MIDDLEWARE}", {"requirements-dev.txt": "noise\n"}, []),
        (f"DEBUG = True\nif DEBUG:\n    {MIDDLEWARE}", {}, []),
        ("try:\n    import noise\nexcept ImportError:\n    pass", {}, []),
        (f"{MIDDLEWARE}\ntry:\n    import noise\nexcept ImportError:\n    pass", {}, ["noise?"]),
        ('HOST, KIND = "noise.example.org", "noise"', {}, []),
        ("def later():\n    import noise", {"noise.py": ""}, []),
    ],
)
def test_a_package_that_only_the_virtualenv_has(here: Machine, code, files, found) -> None:
    shop = project(here, code, files)
    install(shop, "noise")
    assert lacking(here, shop) == found


@pytest.mark.parametrize(
    ("condition", "taken"),
    [
        ("DEBUG is False", "if"),
        ("DEBUG == False", "if"),
        ("False == DEBUG", "if"),
        ("DEBUG is not True", "if"),
        ("not DEBUG", "if"),
        ('os.getenv("DEBUG") != "True"', "if"),
        ('os.getenv("DEBUG", "0") in ("0", "false")', "if"),
        ("DEBUG is True", "else"),
        ("DEBUG is not False", "else"),
        ("DEBUG and not os.name", "else"),
        ('os.getenv("LEVEL") == "DEBUG"', "else"),
        ('"DEBUG" in os.environ', "else"),
        ("DEBUG or os.name", "if else"),
        ("not DEBUG and os.name", "if else"),
        ("DEBUG < 1", "if else"),
        ("DEBUG > 1", "if else"),
    ],
)
def test_only_the_branch_for_development_is_left_out(here: Machine, condition: str, taken: str) -> None:
    code = f"DEBUG = True\nif {condition}:\n    import of_if\nelse:\n    import of_else\n"
    shop = project(here, code)
    install(shop, "of_if")
    install(shop, "of_else")
    assert lacking(here, shop) == [f"of-{branch}?" for branch in taken.split()]


@pytest.mark.parametrize(
    ("scheme", "listed", "extras", "found"),
    [
        ("postgresql+psycopg", "", None, ["psycopg"]),
        ("postgresql+psycopg", 'old = ["psycopg2"]\nnew = ["psycopg[binary]"]', ["new"], []),
        ("postgresql", 'pg = ["psycopg2-binary"]', ["pg"], []),
        ("postgresql+asyncpg", 'pg = ["pyyaml"]', None, ["asyncpg"]),
    ],
)
def test_the_driver_of_the_database_is_installed(here: Machine, scheme, listed, extras, found) -> None:
    files = {"pyproject.toml": f"{PYPROJECT}[project.optional-dependencies]\n{listed}\n"}
    shop = project(here, URL, {**files, ".env": f"DATABASE_URL={scheme}://db/shop\n"})
    (shop / "requirements.txt").unlink()
    assert (lacking(here, shop), settings(shop).get("stack_app_extras")) == (found, extras)


@pytest.mark.parametrize(
    ("scheme", "listed", "module", "found"),
    [
        ("mysql", "mysql-connector", "mysql", []),
        ("mysql+mysqlconnector", "mysql-connector-python-rf", "mysql", []),
        ("mysql", "mysql-python", "MySQLdb", []),
        ("mysql", "django-mysql", "django_mysql", ["mysqlclient"]),
        ("mysql+pymysql", "mysql-connector", "mysql", ["pymysql"]),
        ("mysql+mysqlconnector", "pymysql", "pymysql", ["mysql-connector-python"]),
    ],
)
def test_a_package_with_the_module_of_a_driver_is_one(here: Machine, scheme, listed, module, found) -> None:
    files = dict.fromkeys((".env", ".env.example"), f"DATABASE_URL={scheme}://db/shop")
    shop = project(here, URL, {**files, "requirements.txt": f"celery\n{listed}\n"})
    install(shop, module, listed)
    assert lacking(here, shop) == found


@pytest.mark.parametrize(
    ("group", "venv", "groups"),
    [("dev", False, None), ("database", False, ["database"]), ("dev", True, ["dev"])],
)
def test_only_the_import_can_show_that_a_server_needs_a_driver_for_development(here, group, venv, groups):
    # The files do not tell what flask-mysqldb requires.
    listing = PYPROJECT.replace('"celery"', '"celery", "flask-mysqldb"')
    files = {"pyproject.toml": f'{listing}[dependency-groups]\n{group} = ["pymysql"]\n'}
    shop = project(here, URL, {**files, ".env": "DATABASE_URL=mysql://db/shop"}, venv=venv)
    (shop / "requirements.txt").unlink()
    assert (lacking(here, shop), settings(shop).get("stack_app_groups")) == ([], groups)


def test_a_listed_driver_is_enough(here: Machine) -> None:
    files = {
        "requirements.txt": "celery\npsycopg2-binary\n",
        ".env": "DATABASE_URL=postgresql+psycopg2://d/s",
    }
    assert lacking(here, project(here, URL, files)) == []


@pytest.mark.parametrize(
    ("code", "is_listed"),
    [
        ('URL = "sqlite:///{}"', True),
        ('import sqlite3; sqlite3.connect("{}")', True),
        ('URL = "sqlite:///shop.db"  # not {}', False),
        ('URL = os.getenv("HOME", "sqlite:///{}")', False),
    ],
)
def test_a_database_file_at_an_absolute_path(here: Machine, tmp_path_factory, code, is_listed) -> None:
    path = str(tmp_path_factory.mktemp("data") / "shop.db")
    assert lacking(here, project(here, code.format(path))) == [path] * is_listed


@pytest.mark.parametrize(
    ("file", "code", "is_shown"),
    [(".flaskenv", "", True), (".env.local", 'open(".env.local").close()', True), (".env.local", "", False)],
)
def test_a_mode_for_development_in_each_loaded_file(here: Machine, capsys, file, code, is_shown) -> None:
    needs(here, project(here, code, {file: "SHOP_ENV=development\nSHOP_TITLE=Shop\n"}))
    said = screen(capsys)
    assert (f"values for SHOP_ENV; those in {file}" in said) == is_shown and "SHOP_TITLE" not in said


@pytest.mark.parametrize("is_exported", [False, True])
def test_a_lock_that_up_refuses_is_named(here: Machine, capsys, is_exported: bool) -> None:
    shop = project(here, files={"Pipfile.lock": "{}"})
    install(shop, "pytesseract")
    if not is_exported:
        (shop / "requirements.txt").unlink()
    needs(here, shop)
    said = screen(capsys)
    assert ("pipenv requirements" in said) != is_exported and "no packages but" not in said
    assert ("tesseract-ocr" in settings(shop).get("stack_app_packages", ())) != is_exported


@pytest.mark.parametrize("variables", ["os.environ", "os.environ.copy()"])
def test_variables_that_are_found_by_their_prefix(here: Machine, capsys, variables: str) -> None:
    here.monkeypatch.setenv("SHOP_REGION", "north")
    here.monkeypatch.setenv("MILL_REGION", "south")
    code = f"own = {{k: v for k, v in {variables}.items() if k.startswith('SHOP_')}}\n"
    needs(here, project(here, f"{code}[k for k in os.environ if k.startswith('')]"))
    said = screen(capsys)
    assert "values for SHOP_REGION" in said and "MILL_REGION" not in said


@pytest.mark.parametrize(
    ("file", "is_named"),
    [("site/app.py", True), ("docs/conf.py", False), ("examples/a.py", False), ("noxfile.py", False)],
)
def test_code_outside_of_the_source_is_named(here: Machine, capsys, file: str, is_named: bool) -> None:
    shop = project(here, files={"worker/tasks.py": APP, file: ""})
    (shop / "tasks.py").unlink()
    needs(here, shop)
    assert ("outside of the source `worker`" in screen(capsys)) == is_named


@pytest.mark.parametrize("copy", ["{}.update(os.environ)", "{**os.environ}", "dict(os.environ)"])
def test_a_copy_of_all_variables_uses_none(here: Machine, capsys, copy: str) -> None:
    here.monkeypatch.setenv("MILL_REGION", "south")
    needs(here, project(here, copy))
    assert "MILL_REGION" not in screen(capsys)


def test_the_import_takes_only_the_developers_branch(here: Machine, capsys) -> None:
    code = 'if os.getenv("DEBUG") != "True":\n    import redis; cache = redis.Redis()\n'
    assert lacking(here, project(here, code, {".env": "DEBUG=True"})) == []
    assert "1 module with Python" in screen(capsys)


@pytest.mark.parametrize(
    ("code", "found"),
    [
        ('open("data/key").close()', ["data/key"]),
        ('os.makedirs("data", exist_ok=True); open("data/key").close()', []),
        ('open("shop.egg-info/PKG-INFO").close()', []),
    ],
)
def test_what_the_application_makes_is_not_sent(here: Machine, code: str, found) -> None:
    files = {"data/key": "", "shop.egg-info/PKG-INFO": "", ".gitignore": "data/\n*.egg-info\n"}
    assert lacking(here, project(here, code, files)) == found


@pytest.mark.parametrize(
    ("listed", "procfile", "is_asked"),
    [("sqlalchemy", "", True), ("sqlalchemy", "release: python tasks.py", False), ("", "", False)],
)
def test_a_new_database_has_no_tables(here: Machine, capsys, listed, procfile, is_asked) -> None:
    files = {"requirements.txt": f"celery\npsycopg\n{listed}\n", "Procfile": procfile}
    needs(here, project(here, URL, {**files, ".env": "DATABASE_URL=postgresql://db/shop"}))
    assert ("makes the tables" in screen(capsys)) == is_asked


@pytest.mark.parametrize(
    ("url", "connects", "broker"), [("redis", True, "redis"), ("redis", False, None), ("amqp", True, None)]
)
def test_an_import_that_talks_to_redis_as_its_broker_keeps_it(here: Machine, capsys, url, connects, broker):
    code = f'app.conf.broker_url = open("broker.cfg").read()\n{"app.connection().connect()" * connects}'
    shop = project(here, code, {"broker.cfg": f"{url}://localhost"})
    needs(here, shop)
    assert settings(shop).get("stack_broker") == broker
    assert ("the broker becomes RabbitMQ" in screen(capsys)) == (not connects)


@pytest.mark.parametrize(("parent", "install"), [(1, "copy"), (0, None), (3, None)])
def test_a_package_that_makes_folders_beside_itself_is_copied(here: Machine, parent: int, install) -> None:
    code = f'{APP}(pathlib.Path(__file__).parents[{parent}] / "data").mkdir(exist_ok=True)\n'
    files = {"src/shop/__init__.py": "", "src/shop/jobs.py": code}
    shop = project(here, files={**files, "pyproject.toml": f"{PYPROJECT}[build-system]\n"})
    (shop / "tasks.py").unlink()
    needs(here, shop)
    assert settings(shop).get("stack_app_install") == install
