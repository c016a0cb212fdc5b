"""Which values `new app` gives to a project's variables, and which it asks for."""

from __future__ import annotations

import re

import pytest
import yaml

from rabbitry.detect.project import read_project
from tests.unit.shared.projects.inventories import (
    DATABASE,
    IMAGE,
    JOBS,
    WORKER,
    evaluated,
    said,
    text_of,
    with_settings,
    written,
)

BACKEND = "redis://:pw@cache1:6400/3"


def reading(reads):
    """Code that reads the variables `NAME` and `NAME=default`."""
    return "\n".join(f"os.getenv{tuple(word.split('='))}" for word in reads.split())


def test_a_variable_of_the_stack_is_not_asked_for(tmp_path):
    given = with_settings('A = os.environ["RABBITRY_DATA"], os.environ["TITLE"]')
    assert said(tmp_path, given, "edit") == ["x.yml: values for TITLE"]


@pytest.mark.parametrize(
    ("setting", "name", "is_domain"),
    [
        ("ALLOWED_HOSTS", "MILL_ALLOWED_HOSTS", True),
        ("NAMES", "DJANGO_ALLOWED_HOSTS", True),
        ("WEBHOOK_ALLOWED_HOSTS", "WEBHOOK_ALLOWED_HOSTS", False),
    ],
)
def test_only_the_names_of_the_site_get_localhost(tmp_path, setting, name, is_domain):
    environment = written(tmp_path, with_settings(f'{setting} = os.getenv("{name}", "")'))
    assert environment.get("stack_app_environment", {}).get(name) == ("localhost" if is_domain else None)


def test_only_what_is_needed_is_asked_for(tmp_path):
    lines = (
        'A = os.environ["TITLE"], os.environ["API_TOKEN"], os.environ["OWNER"], os.getenv("SIZE", 1)\n'
        'if os.getenv("USE_S3", "no") == "yes":\n    B = os.environ["BUCKET"]\n'
        'DEBUG = os.getenv("DEBUG", "True") == "True"\nALLOWED_HOSTS = os.getenv("HOSTS").split()'
    )
    example = "TITLE='The mill' # a name\nAPI_TOKEN=abc\nOWNER=your-name\nSIZE=9\nDEBUG=True\nUNREAD=1\n"
    given = with_settings(lines, **{".env.example": example})
    environment = written(tmp_path, given)["stack_app_environment"]
    assert environment == {"DEBUG": "False", "HOSTS": "localhost"}
    assert said(tmp_path, given, "edit") == [
        "x.yml: values for API_TOKEN, BUCKET, OWNER, TITLE",
        "x.yml: values for SIZE; a server does not get those that you had",
        "x.yml: your domain, if it has one, in HOSTS",
    ]


def test_what_the_code_needs_behind_a_switch_or_in_a_task_is_named(tmp_path):
    lines = (
        'if os.getenv("USE_S3") == "yes":\n    B = os.environ["BUCKET"]\ndef send():\n    os.environ["URL"]'
    )
    given = with_settings(lines, Procfile="worker: USE_S3=yes celery -A mill worker\n")
    assert said(tmp_path, given, "edit") == ["x.yml: values for BUCKET, URL"]
    text = text_of(tmp_path, given)
    assert '  USE_S3: "yes"  # from Procfile:1\n  # BUCKET: ""  # needed, mill/settings.py:3\n' in text


def test_what_a_dotenv_file_brings_is_not_asked_for_where_it_is_loaded(tmp_path):
    lines, dotenv = 'os.environ["X"], os.environ["Y"]', {".env": "# Y=1\nexport X=1\nY=\n"}
    assert said(tmp_path, with_settings(lines, **dotenv), "edit") == ["x.yml: values for X, Y"]
    assert said(tmp_path, with_settings(f"dotenv.load_dotenv()\n{lines}"), "edit") == ["x.yml: values for Y"]


@pytest.mark.parametrize("has_password", [True, False])
def test_the_password_of_redis_comes_with_its_host(tmp_path, has_password):
    lines = (
        'os.getenv("SHOP_REDIS_HOST", "localhost")\n' + 'os.getenv("SHOP_REDIS_PASSWORD", "")' * has_password
    )
    given = with_settings(lines)
    found = evaluated(tmp_path, given, "stack_app_environment", stack_app_redis_url="redis://:pw@cache1/0")
    assert list(found.values()) == ["cache1", *["pw"] * has_password]


@pytest.mark.parametrize(
    ("reads", "values"),
    [
        (
            "REDIS_HOST=localhost REDIS_PORT REDIS_PASSWORD REDIS_DATABASE",
            {"REDIS_HOST": "cache1", "REDIS_PORT": 6400, "REDIS_PASSWORD": "pw", "REDIS_DATABASE": "3"},
        ),
        (
            "MY_REDIS_HOST=localhost MY_REDIS_PWD MY_REDIS_DB_INDEX=0 MY_REDIS_TIMEOUT=5",
            {"MY_REDIS_HOST": "cache1", "MY_REDIS_PWD": "pw", "MY_REDIS_DB_INDEX": "3"},
        ),
        (
            "RABBITMQ_HOST=localhost RABBITMQ_VIRTUAL_HOST=/ RABBITMQ_PASS",
            {"RABBITMQ_HOST": "mq1", "RABBITMQ_VIRTUAL_HOST": "shop", "RABBITMQ_PASS": "word"},
        ),
        ("REDIS_HOST REDIS_PORT=6379 REDIS_PASSWORD REDIS_DB=0 REDIS_URL", {"REDIS_URL": BACKEND}),
        ("REDIS_HOST=localhost REDIS_PORT=6379 REDIS_URL", {"REDIS_URL": BACKEND}),
    ],
)
def test_an_address_is_given_with_all_its_parts_or_whole(tmp_path, reads, values):
    given = with_settings(reading(reads), Procfile="worker: REDIS_PORT=6379 celery -A mill worker")
    urls = {"stack_app_redis_url": BACKEND, "stack_app_broker_url": "amqp://shop:word@mq1/shop"}
    assert evaluated(tmp_path, given, "stack_app_environment", **urls) == values
    assert said(tmp_path / "project", {}, "note") == []


@pytest.mark.parametrize("file", [".env.example", "deploy/env.prod.sample"])
def test_a_value_of_an_example_is_a_comment(tmp_path, file):
    lines = 'os.environ["STAGE"], os.getenv("ARCHIVE_URL"), os.getenv("ALLOWED_HOSTS").split()'
    example = (
        'STAGE=test / live\n\nARCHIVE_URL="https://a.invalid\\n"\nALLOWED_HOSTS=localhost,b.invalid\nPIN=4\n'
    )
    compose = f"services: {{w: {{command: celery -A mill worker, env_file: {file}}}}}"
    given = with_settings(lines, **{file: example, "compose.yml": compose})
    assert written(tmp_path, given)["stack_app_environment"] == {"ALLOWED_HOSTS": "localhost"}
    text = text_of(tmp_path, given)
    assert f'# STAGE: "test / live"  # needed, {file}:1' in text
    assert f'# ARCHIVE_URL: "https://a.invalid\\n"  # had a value, {file}:3' in text
    assert f'# PIN: ""  # left out, {file}:5' in text


@pytest.mark.parametrize("name", [".env", "secrets.sh"])
def test_what_a_script_takes_from_a_private_file_stays_there(tmp_path, name):
    start = f"web: . ./{name} && celery -A mill worker -Q $CODE"
    given = with_settings('os.environ["CODE"]', Procfile=start, **{name: "export CODE=hush\n"})
    assert "hush" not in text_of(tmp_path, given)


def test_a_fixed_directory_for_static_files_is_made(tmp_path):
    given = with_settings('STATIC_ROOT = "/srv/collected/"\nMEDIA_ROOT = "media"')
    assert written(tmp_path, given)["stack_app_directories"] == ["/srv/collected"]


def test_no_secret_gets_into_the_inventory(tmp_path):
    names = ("CODE", "MAIL_PASSWORD", "HOOK", "SIGNATURE")
    compose = (
        "services:\n  w:\n    build: .\n    env_file: .env\n    environment:\n      MAIL_PASSWORD: hush\n"
        "      HOOK: https://me:hush@example.org\n      SIGNATURE: hush0123456789abcdef\n    command: >\n"
        "      sh -c 'python manage.py prepare --token hush; python manage.py tell $$CODE;\n"
        "      celery -A mill worker -Q $$CODE'\n"
    )
    more = {"compose.yml": compose, "Dockerfile": IMAGE, ".env": "CODE=hush\n"}
    given = with_settings("\n".join(f'os.environ["{name}"]' for name in names), **more)
    assert "hush" not in text_of(tmp_path, given) + str(said(tmp_path, given, "differs"))
    assert said(tmp_path, given, "edit") == [f"x.yml: values for {', '.join(sorted(names))}"]


@pytest.mark.parametrize(
    "text", ["{{ 6 * 7 }}", "{% raw %}", "a: b # c", "one\nstack_broker: redis", "\x85\x1b😀"]
)
def test_the_projects_text_stays_text(tmp_path, text):
    compose = yaml.dump(
        {"services": {"w": {"command": "celery -A mill worker", "environment": {"TITLE": text}}}}
    )
    given = with_settings(
        'A = os.environ["TITLE"]', **{"compose.yml": compose, ".env.example": f"B='{text}'\n"}
    )
    assert evaluated(tmp_path, given, "stack_app_environment") == {"TITLE": text}


def test_a_database_in_pieces_gets_them_from_the_one_address(tmp_path):
    pieces = ", ".join(
        f'"{key}": os.getenv("DB_{key}", "")' for key in ("NAME", "USER", "PASSWORD", "HOST", "PORT")
    )
    lines = f'DATABASES = {{"default": {{"ENGINE": os.getenv("DB_ENGINE", "sqlite3"), {pieces}}}}}'
    given = with_settings(lines, **{"compose.yml": "services: {db: {image: 'postgres:17'}}"})
    assert evaluated(tmp_path, given, "stack_app_environment", stack_app_database_url=DATABASE) == {
        "DB_HOST": "db1",
        "DB_NAME": "flour",
        "DB_PASSWORD": "p@ss",
        "DB_PORT": 5432,
        "DB_USER": "mill",
    }
    assert "values for DB_ENGINE;" in said(tmp_path / "project", {}, "edit")[-1]


def test_an_address_keeps_the_projects_driver(tmp_path):
    given = with_settings('URL = os.getenv("SHOP_DB_URL", "postgresql+asyncpg://db/shop")')
    environment = evaluated(tmp_path, given, "stack_app_environment", stack_app_database_url=DATABASE)
    assert environment == {"SHOP_DB_URL": "postgresql+asyncpg://mill:p%40ss@db1/flour"}


@pytest.mark.parametrize(
    ("default", "more", "address"),
    [
        ("sqlite:///db", {}, None),
        ("sqlite:///db", {".env.sample": "DATABASE_URL=mysql://a:b@db/c\n"}, "mysql://"),
        ("", {"requirements.txt": "celery\npsycopg[binary]\n"}, "postgresql://"),
    ],
)
def test_the_kind_of_database_is_recognised(tmp_path, default, more, address):
    given = with_settings(f'URL = os.getenv("DATABASE_URL", "{default}")', **more)
    assert written(tmp_path, given).get("stack_app_database_url") == address


@pytest.mark.parametrize(
    ("line", "broker"),
    [
        ('URL = os.getenv("REDIS_BROKER_URL", "redis://localhost")', "redis"),
        ("store = redis.from_url(CELERY_BROKER_URL)", "redis"),
        ('URL = os.getenv("BROKER_URL", "redis://localhost")', None),
    ],
)
def test_a_project_that_uses_its_broker_as_a_redis_gets_one(tmp_path, line, broker):
    assert written(tmp_path, with_settings(line)).get("stack_broker") == broker


@pytest.mark.parametrize(
    ("step", "environment"), [("RUN flask digest compile", {"FLASK_APP": "jobs"}), ("", None)]
)
def test_a_command_of_flask_gets_the_name_of_its_application(tmp_path, step, environment):
    image = f"{IMAGE}ENV FLASK_APP=jobs\n{step}\nCMD {WORKER}\n"
    given = {**JOBS, "requirements.txt": "celery\nflask\n", "Dockerfile": image}
    assert written(tmp_path, given).get("stack_app_environment") == environment


@pytest.mark.parametrize(
    ("package", "kind"),
    [
        ("flask-mysqldb", "mysql"),
        ("mariadb", "mysql"),
        ("psycopg2", "postgresql"),
        ("pytest-postgresql", None),
    ],
)
def test_a_package_around_a_driver_shows_the_database_too(tmp_path, package, kind):
    (tmp_path / "requirements.txt").write_text(f"celery\n{package}\n")
    (tmp_path / "tasks.py").write_text('import celery, os\napp = celery.Celery()\nos.environ["DATABASE_URL"]')
    found = read_project(tmp_path).database
    assert (found and found.text) == kind


SHOP = "postgresql://me:hush@localhost/shop"


def decided(root, dotenv):
    """The variables with a value, and those that are asked for, of a project that reads all of a `.env`."""
    names = [line.partition("=")[0] for line in dotenv.split()]
    given = with_settings(
        "\n".join(f'os.environ["{name}"]' for name in names), **{".env": "\n".join(dotenv.split())}
    )
    live, asked = written(root, given).get("stack_app_environment", {}), " ".join(said(root, given, "edit"))
    assert "hush" not in text_of(root, {})
    return " ".join(live), " ".join(name for name in names if name in re.findall(r"\w+", asked))


@pytest.mark.parametrize(
    ("dotenv", "live", "asked"),
    [
        (f"DATABASE_URL={SHOP} TEST_DATABASE_URL={SHOP}_scratch", "DATABASE_URL", "TEST_DATABASE_URL"),
        (f"DATABASE_URL={SHOP} TEST_DATABASE_URL={SHOP}", "DATABASE_URL", "TEST_DATABASE_URL"),
        (f"DATABASE_URL={SHOP} WAREHOUSE_DB_URL={SHOP}2", "DATABASE_URL", "WAREHOUSE_DB_URL"),
        (f"DB_URL={SHOP} POSTGRES_URL={SHOP}2", "DB_URL", "POSTGRES_URL"),
        (f"SHOP_DB_URL={SHOP} MILL_DB_URL={SHOP}2", "", "SHOP_DB_URL MILL_DB_URL"),
        (f"DATABASE_URL={SHOP} FAST=postgresql+asyncpg://me@127.0.0.1:5432/shop", "DATABASE_URL FAST", ""),
        (f"DATABASE_URL={SHOP} OLD_DB_HOST=localhost", "DATABASE_URL", "OLD_DB_HOST"),
        ("REDIS_URL=redis://localhost/0 CACHE=redis://localhost/1", "REDIS_URL", "CACHE"),
        ("REDIS_URL=redis://localhost:6379/0 CACHE=redis://localhost", "CACHE REDIS_URL", ""),
    ],
)
def test_addresses_that_differ_for_the_developer_differ_on_a_server(tmp_path, dotenv, live, asked):
    assert decided(tmp_path, dotenv) == (live, asked)


def test_a_value_keeps_its_form(tmp_path):
    assert decided(tmp_path, f"SHOP_DB_SERVER={SHOP} REDIS_HOST=localhost:6379") == (
        "SHOP_DB_SERVER",
        "REDIS_HOST",
    )
    assert written(tmp_path, {})["stack_app_environment"] == {
        "SHOP_DB_SERVER": "{{ stack_app_database_url }}"
    }
    assert 'TEST_DB_URL: "postgresql://***@localhost/shop"' in text_of(
        tmp_path, with_settings('os.environ["TEST_DB_URL"]', **{".env": f"TEST_DB_URL={SHOP}"})
    )


@pytest.mark.parametrize(
    ("value", "is_copied"),
    [
        ("sqlite:////app/users.db", False),
        ("/app/index", False),
        ("http://search:9200", False),
        ("http://localhost:9200", False),
        ("https://example.org/a", True),
        ("eu-west", True),
    ],
)
def test_a_path_or_an_address_of_a_container_is_asked_for(tmp_path, value, is_copied):
    services = {
        "w": {"command": "celery -A mill worker", "environment": {"STORE": value}},
        "search": {"image": "a"},
    }
    given = with_settings('os.getenv("STORE")', **{"compose.yml": yaml.dump({"services": services})})
    assert written(tmp_path, given).get("stack_app_environment") == ({"STORE": value} if is_copied else None)
    assert ("STORE" in str(said(tmp_path, given, "edit"))) != is_copied


def test_a_variable_that_may_be_an_address_is_named(tmp_path):
    given = with_settings(reading("SHOP_REDIS USE_REDIS"))
    assert "stack_app_environment" not in written(tmp_path, given)
    assert said(tmp_path, given, "edit")[0].startswith("x.yml: values for SHOP_REDIS, if")
