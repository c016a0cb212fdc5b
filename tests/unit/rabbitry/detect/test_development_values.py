"""No known secret and no mode for development reaches a server unasked."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import open_variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import folder, sent_values
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application

from tests.unit.shared.projects.inventories import IMAGE, JOBS, WORKER, said, text_of, written
from tests.unit.shared.projects.layouts import laid

KEY = "JWT_SIGNING_KEY=open-sesame\n"


def told(root, given):
    """What `init` asks for, and what `up` refuses, in a repository that ignores `.env`."""
    laid(root, {**JOBS, ".gitignore": ".env\n", **given})
    subprocess.run("git init -q && git add -A", shell=True, cwd=root, check=True)
    return " ".join(said(root, {}, "edit")), refused(root)


def refused(root, allowed=(), programs=(), **environment):
    app = {"name": "", "environment": environment, "django_settings": ""}
    app |= {"allow_development": allowed, "programs": programs}
    return " ".join(
        f"{one.message} {one.hint}"
        for one in sent_values.faults(app, Application(tree=root, entries=folder.read(root)))
    )


def reading(line):
    return {**JOBS, "jobs/base.py": f"import os\n{line}\n{JOBS['jobs/base.py']}"}


@pytest.mark.parametrize(
    "given",
    [
        {".env": KEY, ".env.example": KEY},
        {"jobs/.env": KEY, "docs/start.md": f"    export {KEY}"},
        {".env": KEY, "ci.yml": 'env:\n  JWT_SIGNING_KEY: "open-sesame"\n'},
        {".env": KEY, "jobs/options.py": 'jwt_signing_key: str = "open-sesame"\n'},
        {".env": KEY, ".gitignore": ""},
    ],
)
def test_a_secret_that_a_tracked_file_has_is_asked_for(tmp_path, given):
    asked, refusal = told(tmp_path, given)
    assert "JWT_SIGNING_KEY" in asked and "JWT_SIGNING_KEY (as in " in refusal
    assert "sesame" not in asked + refusal + text_of(tmp_path, {})
    assert not refused(tmp_path, JWT_SIGNING_KEY="new") and not refused(tmp_path, ["JWT_SIGNING_KEY"])


def test_an_example_counts_without_a_repository(tmp_path):
    laid(tmp_path, {**JOBS, ".env": KEY, "env.sample": KEY})
    assert "(as in env.sample)" in refused(tmp_path)


@pytest.mark.parametrize(
    "line", ["APP_ENV=local", "FLASK_DEBUG=1", "MODE=dev", "CONF=conf.DevelopmentConfig"]
)
def test_a_mode_for_development_in_dotenv_is_shown(tmp_path, line):
    asked, refusal = told(tmp_path, {".env": line})
    assert line.partition("=")[0] in asked and not refusal


@pytest.mark.parametrize(
    ("own", "example"),
    [
        (KEY, "JWT_SIGNING_KEY=open-sesame-2\nOTHER=open-sesame"),
        *(
            (line, line)
            for line in (
                *("API_KEY=", "TOKEN_URL=/login", "TOKEN_TTL=86400000", "STRIPE_PUBLIC_KEY=pk_1"),
                *(
                    "POSTGRES_PASSWORD=shop",
                    "TEST_PASSWORD=shop",
                    "DEBUG=0",
                    "STORAGE=local",
                    "APP_ENV=prod",
                    "LOG_LEVEL=debug",
                    "DB_USER=dev",
                ),
            )
        ),
    ],
)
def test_other_values_pass_in_silence(tmp_path, own, example):
    assert told(tmp_path, {".env": own, ".env.example": example}) == ("", "")


@pytest.mark.parametrize(("default", "deployed"), [("default", "dev"), ("development", "")])
def test_a_mode_from_a_deployment_or_a_default_is_left_to_the_user(tmp_path, default, deployed):
    given = reading(f'os.getenv("FLASK_CONFIG", "{default}")')
    given["Dockerfile"] = f"{IMAGE}{deployed and f'ENV FLASK_CONFIG={deployed}'}\nCMD {WORKER}\n"
    assert "stack_app_environment" not in written(tmp_path, given)
    assert "FLASK_CONFIG" in said(tmp_path, given, "edit")[-1]
    (settings := tmp_path / "settings.yml").write_text(text_of(tmp_path, given))
    assert "FLASK_CONFIG" in next(open_variables.warnings(settings, ()))


@pytest.mark.parametrize(("file", "is_loaded"), [(".flaskenv", True), (".flaskenv.example", False)])
def test_the_file_that_flask_loads_by_itself_counts_too(tmp_path, file, is_loaded):
    assert bool(told(tmp_path, {file: KEY, "env.sample": KEY})[1]) is is_loaded


@pytest.mark.parametrize(
    ("command", "is_refused"),
    [
        ("python -m django runserver $ADDRESS", True),
        (["flask", "--app", "shop", "run"], True),
        ("fastapi run shop.py", False),
        ("gunicorn run:app", False),
        ("flask consume --dry-run", False),
        ("sh -c 'flask db upgrade && venv/bin/flask -A shop --debug run'", True),
        ("python manage.py runserver_plus", True),
        ("flask run-scheduler", False),
        ("flask --app shop jobs run", False),
        ("gunicorn runserver:app", False),
        ("python runserver.py", False),
    ],
)
def test_a_web_server_for_development_is_refused_unless_it_is_allowed(tmp_path, command, is_refused):
    laid(tmp_path, JOBS)
    programs = [{"name": "web", "command": command}]
    assert ("stack_app_allow_development: [web]" in refused(tmp_path, programs=programs)) == is_refused
    assert not refused(tmp_path, ["web"], programs)


def test_a_secret_that_keeps_its_default_is_asked_for(tmp_path):
    given = reading('os.getenv("JWT_SECRET", "change-me"), os.getenv("CACHE_KEY", "shop")')
    assert said(tmp_path, given, "edit") == ["x.yml: values for JWT_SECRET"]
