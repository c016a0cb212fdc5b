"""A service that never ends is a program."""

from __future__ import annotations

import pytest

from tests.unit.shared.projects.inventories import JOBS, SITE, said, text_of, written

WORKER, WATCH = "celery -A mill worker", "python manage.py watch_inbox"
PROGRAM = {"name": "inbox", "command": "python -m django watch_inbox"}
COMPOSE = f"services:\n  worker: {{command: {WORKER}}}\n  inbox:\n    command: {WATCH}\n"


def test_a_service_that_is_kept_running_is_a_program(tmp_path):
    given = {"compose.yml": f"{COMPOSE}    restart: unless-stopped\n"}
    assert written(tmp_path, SITE | given)["stack_programs"][1:] == [PROGRAM]
    assert "release_commands" not in text_of(tmp_path, {}) and not said(tmp_path, {}, "edit")


@pytest.mark.parametrize(
    "given",
    [
        {"compose.yml": COMPOSE},
        {"compose.dev.yml": f"{COMPOSE}    restart: always\n"},
        {"Procfile": f"worker: {WORKER}\ninbox: {WATCH}"},
        {"Procfile": "worker: ./go.sh", "go.sh": f"{WATCH} >log &\n{WORKER}\n"},
    ],
)
def test_one_that_may_never_end_is_asked_about_as_a_program(tmp_path, given):
    assert [program["name"] for program in written(tmp_path, SITE | given)["stack_programs"]] == ["web"]
    (edit,) = said(tmp_path, {}, "edit")
    assert "stack_programs" in edit and "watch_inbox" in edit
    assert "release_commands" not in text_of(tmp_path, {})


def test_one_that_ends_is_none(tmp_path):
    given = {"compose.yml": COMPOSE.replace("watch_inbox", "migrate") + "    restart: always\n"}
    assert "name: inbox" not in text_of(tmp_path, SITE | given)


def test_the_script_of_the_web_application_is_no_second_program(tmp_path):
    site = {
        "app.py": "from flask import Flask\napp = Flask(__name__)\n",
        "requirements.txt": "flask\ngunicorn",
    }
    given = {**JOBS, **site, "Procfile": "web: python app.py\nworker: celery -A jobs.all worker"}
    assert "python app.py" not in text_of(tmp_path, given)
