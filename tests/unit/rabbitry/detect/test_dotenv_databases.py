"""A database that only the developer's `.env` names reaches no server unless `init` and `up` say so."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import Entry
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.database import of_developer

from tests.unit.shared.projects.inventories import JOBS, said, written

URL = "postgresql://ann:hush@localhost/dev"
LOADS = {**JOBS, "jobs/base.py": f"dotenv.load_dotenv()\n{JOBS['jobs/base.py']}"}


def warnings(dotenv, name=".env", encoding="utf-8", **app):
    entries = [Entry("tasks.py", "file"), Entry(name, "file", dotenv.encode(encoding))]
    return [*of_developer({"name": "", "environment": {}, "database_url": "", **app}, entries)]


@pytest.mark.parametrize("project", [JOBS, LOADS])
@pytest.mark.parametrize("name", ["FLASK_SQLALCHEMY_DATABASE_URI", "STORE"])
def test_a_url_gets_the_servers_address_however_it_is_read(tmp_path, project, name):
    given = {**project, ".env": f"{name}={URL}\n"}
    environment = written(tmp_path, given)["stack_app_environment"]
    assert environment == {name: "{{ stack_app_database_url }}"}
    assert "stack_app_database_url" in said(tmp_path, given, "edit")[0]
    (warning,) = warnings(given[".env"], database_url="postgresql://db1/shop")
    assert name in warning and "hush" not in warning and "stack_app_exclude: [.env]" in warning
    assert not warnings(given[".env"], environment=environment)


@pytest.mark.parametrize(
    ("dotenv", "asked"),
    [
        (f"REPORTS={URL}2\nDATABASE_URL={URL}\n", "REPORTS"),
        ("export STORE='mongodb+srv://ann@dev.example.org/a'\r\n", "STORE"),
        ('DSN="host=localhost dbname=dev"\n', "DSN"),
        ("APP_DB_HOST=localhost\nAPP_DB_NAME=dev\n", "APP_DB_HOST"),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_any_other_database_is_asked_for(tmp_path, dotenv, asked, encoding):
    assert f"values for {asked};" in said(tmp_path, {**LOADS, ".env": dotenv}, "edit")[-1]
    assert asked.partition(",")[0] in warnings(dotenv, encoding=encoding)[0]


@pytest.mark.parametrize(
    "dotenv",
    [
        "DATABASE_URL=sqlite:///a.db",
        f"# OLD={URL}",
        f"TEST_DATABASE_URL={URL}",
        "REDIS_DB_HOST=a\nEMAIL_HOST=b",
    ],
)
def test_what_names_no_database_of_a_server_is_left_alone(tmp_path, dotenv):
    assert not said(tmp_path, {**LOADS, ".env": dotenv}, "edit") and not warnings(dotenv)


def test_up_is_silent_if_the_server_has_its_own_or_no_code_is_near():
    assert not warnings(f"DATABASE_URL={URL}\nPOSTGRES_HOST=db", database_url="postgresql://db1/shop")
    assert not warnings(f"DATABASE_URL={URL}", "frontend/.env")
    assert not warnings(f"DATABASE_URL={URL}", ".env.example")
