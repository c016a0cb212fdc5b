"""`init --env` names what only the developer's machine has, and is silent about what a server gets too."""

from __future__ import annotations

import io
import re
import sys
from pathlib import Path

import pytest
import yaml

from rabbitry import report
from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.projects.user_machine import Machine, here, in_git, servers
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
        (f"DEBUG = True\nif DEBUG:\n    {MIDDLEWARE}", {}, ["noise?"]),
        ("try:\n    import noise\nexcept ImportError:\n    pass", {}, ["noise?"]),
        ('HOST, KIND = "noise.example.org", "noise"', {}, []),
        ("def later():\n    import noise", {"noise.py": ""}, []),
    ],
)
def test_a_package_that_only_the_virtualenv_has(here: Machine, code, files, found) -> None:
    shop = project(here, code, files)
    install(shop, "noise")
    assert lacking(here, shop) == found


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


PYDANTIC = """
class Field:
    validation_alias = None
    def __init__(self, default): self.default = default
    def is_required(self): return self.default is ...
class BaseSettings:
    model_config, model_fields = {"env_prefix": "shop_"}, {}
"""


def test_the_fields_of_pydantics_settings_are_variables(here: Machine, capsys) -> None:
    here.monkeypatch.setenv("SHOP_REGION", "north")
    code = "from pydantic_settings import *\nclass Settings(BaseSettings):\n"
    code += '    model_fields = dict(region=Field(...), cache=Field("redis://localhost"), size=Field(1))\n'
    shop = project(here, code)
    (shop / f".venv/lib/python{PYTHON}/site-packages/pydantic_settings.py").write_text(PYDANTIC)
    needs(here, shop)
    assert settings(shop)["stack_app_environment"] == {"SHOP_CACHE": "{{ stack_app_redis_url }}"}
    assert "values for SHOP_REGION " in screen(capsys)


@pytest.mark.parametrize(("backend", "results"), [("None", "settings"), ('"redis://"', None)])
def test_the_import_shows_the_result_backend(here: Machine, backend: str, results) -> None:
    needs(here, shop := project(here, f'app.conf["result" + "_back" + "end"] = {backend}'))
    assert settings(shop).get("stack_app_results") == results


@pytest.mark.parametrize("has_task", [True, False])
def test_celerys_current_app_is_an_application_if_it_has_tasks(here: Machine, has_task: bool) -> None:
    code = "from celery import current_app as celery\n" + "@celery.task\ndef add(): ...\n" * has_task
    needs(here, shop := project(here, files={"tasks.py": code}))
    assert settings(shop).get("stack_app_module") == ("tasks" if has_task else None)


def test_answers_at_a_terminal_go_to_the_environment_and_secrets_to_their_file(here: Machine, capsys) -> None:
    dotenv = "DATABASE_URL=postgresql://db/shop\nAPI_TOKEN=abc\nSEARCH=http://localhost:9200\nSIZE=3\n"
    code = URL + 'os.environ["API_TOKEN"], os.environ["SEARCH"], os.environ["SIZE"]'
    shop, secrets = project(here, code, {".env": dotenv}), iter(["postgresql://a:hush@db1/shop", "{{ hush"])
    here.monkeypatch.setattr(report, "can_confirm", lambda: True)
    here.monkeypatch.setattr(report, "ask_secret", lambda _: next(secrets))
    here.monkeypatch.setattr(sys, "stdin", io.StringIO("y\nhttps://search.example.org\n\n"))
    prod = servers(here, shop, "web1")
    own = yaml.safe_load(prod.inventory.read_text())["prod"]["vars"]
    assert own["stack_app_environment"] == {"SEARCH": "https://search.example.org"}
    assert yaml.load((shop / ".rabbitry/group_vars/prod.yml").read_text(), yaml.BaseLoader) == {
        "stack_app_database_url": "postgresql://a:hush@db1/shop",
        "secret_environment": {"API_TOKEN": "{{ hush"},
    }
    said = screen(capsys)
    assert "like http://localhost:9200" in said and "hush" not in said
    assert re.findall(r": values for (\w+)", said) == ["SIZE"] and in_git(shop).count("prod.yml") == 1
