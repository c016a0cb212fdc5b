"""Which values `new app` gives to a project's variables, and which it asks for."""

from __future__ import annotations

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
        "x.yml: values for API_TOKEN, OWNER, TITLE",
        "x.yml: values for SIZE; a server does not get those that you had",
        "x.yml: your domain, if it has one, in HOSTS",
    ]


def test_what_the_code_needs_behind_a_switch_or_in_a_task_is_named(tmp_path):
    lines = (
        'if os.getenv("USE_S3") == "yes":\n    B = os.environ["BUCKET"]\ndef send():\n    os.environ["URL"]'
    )
    given = with_settings(lines, Procfile="worker: USE_S3=yes celery -A mill worker\n")
    assert said(tmp_path, given, "note")[-1].endswith("the code needs BUCKET, URL")
    text = text_of(tmp_path, given)
    assert (
        '  USE_S3: "yes"  # from Procfile:1\n  # BUCKET: ""  # perhaps needed, mill/settings.py:3\n' in text
    )


def test_what_a_dotenv_file_brings_is_not_asked_for_where_it_is_loaded(tmp_path):
    lines, dotenv = 'os.environ["X"], os.environ["Y"]', {".env": "# Y=1\nexport X=1\nY=\n"}
    assert said(tmp_path, with_settings(lines, **dotenv), "edit") == ["x.yml: values for X, Y"]
    assert said(tmp_path, with_settings(f"load_dotenv()\n{lines}"), "edit") == ["x.yml: values for Y"]
    assert said(tmp_path, {}, "note")[-1].startswith("only your .env has X;")


@pytest.mark.parametrize("has_password", [True, False])
def test_the_password_of_redis_comes_with_its_host_or_is_named(tmp_path, has_password):
    lines = (
        'os.getenv("SHOP_REDIS_HOST", "localhost")\n' + 'os.getenv("SHOP_REDIS_PASSWORD", "")' * has_password
    )
    given = with_settings(lines)
    found = evaluated(tmp_path, given, "stack_app_environment", stack_app_redis_url="redis://:pw@cache1/0")
    assert list(found.values()) == ["cache1", *["pw"] * has_password]
    assert ("no password" in str(said(tmp_path / "project", {}, "note"))) is not has_password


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


@pytest.mark.parametrize("reads", ["SHOP_REDIS", "SHOP_REDIS_LOCATION", "X_REDIS_HOST X_REDIS_PORT=6379"])
def test_a_variable_that_may_be_an_address_is_named(tmp_path, reads):
    names = [word.partition("=")[0] for word in reads.split()]
    assert "stack_app_environment" not in written(tmp_path, with_settings(reading(f"{reads} USE_REDIS")))
    assert f"a feature on: {', '.join(names)}" in said(tmp_path, {}, "note")[0]
    assert f'#   {names[0]}: "{{{{ stack_app_redis_url' in text_of(tmp_path, {})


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
    assert '# STAGE: "test / live"  # needed, mill/settings.py:2' in text
    assert f'# ARCHIVE_URL: "https://a.invalid\\n"  # had a value, {file}:3' in text
    assert f'# PIN: ""  # left out, {file}:5' in text


@pytest.mark.parametrize(
    "line",
    [
        'DATABASES = {"default": {"ENGINE": "django.db.backends.mysql", "HOST": "db"}}',
        'engine = create_engine("postgresql://a:b@db/c")',
    ],
)
def test_a_database_with_a_fixed_address_is_named(tmp_path, line):
    given = with_settings(line)
    assert said(tmp_path, given, "note")[-1].endswith("mill/settings.py may have a fixed address")


@pytest.mark.parametrize(("version", "scheme"), [(">=2", "postgresql+psycopg2"), ("==2.0.36", "postgresql")])
def test_sqlalchemy_is_told_the_driver_that_the_project_has(tmp_path, version, scheme):
    listed = {"requirements.txt": f"celery\nSQLAlchemy{version}\npsycopg2-binary\n"}
    given = with_settings('URL = os.environ["DATABASE_URL"]', **listed)
    environment = evaluated(tmp_path, given, "stack_app_environment", stack_app_database_url=DATABASE)
    assert environment["DATABASE_URL"].startswith(f"{scheme}://mill")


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
    assert "hush" not in text_of(tmp_path, given) + str(said(tmp_path, given, "left out"))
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
        f'"{key}": os.getenv("X_{key}", "")' for key in ("NAME", "USER", "PASSWORD", "HOST", "PORT")
    )
    lines = f'DATABASES = {{"default": {{"ENGINE": os.getenv("E", "django.db.backends.sqlite3"), {pieces}}}}}'
    given = with_settings(lines, **{"compose.yml": "services: {db: {image: 'postgres:17'}}"})
    assert evaluated(tmp_path, given, "stack_app_environment", stack_app_database_url=DATABASE) == {
        "E": "django.db.backends.postgresql",
        "X_HOST": "db1",
        "X_NAME": "flour",
        "X_PASSWORD": "p@ss",
        "X_PORT": 5432,
        "X_USER": "mill",
    }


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


@pytest.mark.parametrize(("version", "is_named"), [("==2.0.36", True), (">=2", False)])
def test_psycopg_3_is_named_where_it_is_not_the_default(tmp_path, version, is_named):
    code = f'import os\nURL = os.environ["DATABASE_URL"]\n{JOBS["jobs/base.py"]}'
    given = {**JOBS, "jobs/base.py": code, "requirements.txt": f"celery\nSQLAlchemy{version}\npsycopg\n"}
    url = written(tmp_path, given)["stack_app_environment"]["DATABASE_URL"]
    assert ("'postgresql+psycopg'" in url) == is_named


@pytest.mark.parametrize(("default", "value"), [("sqlite", "postgresql"), ("ODBC Driver 18", None)])
def test_the_parts_of_a_server_do_not_go_to_sqlite(tmp_path, default, value):
    lines = f'URL.create(os.getenv("DB_DRIVER", "{default}"), host=os.getenv("DB_HOST"))'
    given = with_settings(lines, **{"compose.yml": "services: {db: {image: 'postgres:17'}}"})
    variables = written(tmp_path, given)["stack_app_environment"]
    assert "DB_HOST" in variables and variables.get("DB_DRIVER") == value


@pytest.mark.parametrize(("other", "value"), [("postgres", "postgres"), ("mysql", None)])
def test_a_switch_for_the_database_gets_the_word_that_the_code_tests(tmp_path, other, value):
    lines = f'KIND = os.getenv("DB_ENGINE", "sqlite3")\nif KIND == "{other}":\n    os.getenv("DB_HOST")'
    given = with_settings(lines, **{"compose.yml": "services: {db: {image: 'postgres:17'}}"})
    assert written(tmp_path, given)["stack_app_environment"].get("DB_ENGINE") == value
    assert ("DB_ENGINE" in " ".join(said(tmp_path, given, "edit"))) == (not value)


def test_a_variable_in_a_condition_is_not_the_value_of_the_setting(tmp_path):
    lines = """
ALLOWED_HOSTS = ["*"] if os.getenv("IS_OPEN", "no") == "yes" else os.getenv("NAMES")
DATABASES = {"default": {} if os.getenv("POSTGRES_HOST") is None else {"HOST": os.getenv("POSTGRES_HOST")}}
"""
    given = with_settings(lines, **{"compose.yml": "services: {db: {image: 'postgres:17'}}"})
    assert written(tmp_path, given)["stack_app_environment"].keys() == {"NAMES", "POSTGRES_HOST"}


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
