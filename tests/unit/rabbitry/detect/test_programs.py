"""A service that never ends is a program, and each node of `celery multi` is a worker."""

from __future__ import annotations

import pytest

from tests.unit.shared.projects.inventories import JOBS, SITE, said, text_of, written

WORKER, WATCH = "celery -A mill worker", "python manage.py watch_inbox"
PROGRAM = {"name": "inbox", "command": "python -m django watch_inbox"}
UNITS = {"w.service": f"[Service]\nExecStart={WORKER}", "inbox.service": f"[Service]\nExecStart={WATCH}"}
COMPOSE = f"services:\n  worker: {{command: {WORKER}}}\n  inbox:\n    command: {WATCH}\n"


@pytest.mark.parametrize(
    "given",
    [
        UNITS,
        {"all.conf": f"[program:worker]\ncommand={WORKER}\n[program:inbox]\ncommand={WATCH}\n"},
        {"compose.yml": f"{COMPOSE}    restart: unless-stopped\n"},
    ],
)
def test_a_service_that_is_kept_running_is_a_program(tmp_path, given):
    assert written(tmp_path, SITE | given)["stack_programs"][1:] == [PROGRAM]
    assert "release_commands" not in text_of(tmp_path, {}) and not said(tmp_path, {}, "edit")


@pytest.mark.parametrize(
    "given",
    [
        {"compose.yml": COMPOSE},
        {"compose.dev.yml": f"{COMPOSE}    restart: always\n"},
        {"Procfile": f"worker: {WORKER}\ninbox: {WATCH}"},
        {"Procfile": "worker: ./go.sh", "go.sh": f"{WATCH} >log &\n{WORKER}\n"},
        {"inbox.service": UNITS["inbox.service"]},
    ],
)
def test_one_that_may_never_end_is_asked_about_as_a_program(tmp_path, given):
    assert [program["name"] for program in written(tmp_path, SITE | given)["stack_programs"]] == ["web"]
    (edit,) = said(tmp_path, {}, "edit")
    assert "stack_programs" in edit and "watch_inbox" in edit
    assert "release_commands" not in text_of(tmp_path, {})


@pytest.mark.parametrize(
    "given",
    [
        {**UNITS, "inbox.timer": "[Timer]\nOnCalendar=daily"},
        {"all.conf": f"[program:w]\ncommand={WORKER}\n[program:inbox]\ncommand={WATCH}\nautorestart=false"},
        {"compose.yml": COMPOSE.replace("watch_inbox", "migrate") + "    restart: always\n"},
    ],
)
def test_one_that_ends_is_none(tmp_path, given):
    assert "name: inbox" not in text_of(tmp_path, SITE | given)


def test_the_script_of_the_web_application_is_no_second_program(tmp_path):
    site = {
        "app.py": "from flask import Flask\napp = Flask(__name__)\n",
        "requirements.txt": "flask\ngunicorn",
    }
    given = {**JOBS, **site, "Procfile": "web: python app.py\nworker: celery -A jobs.all worker"}
    assert "python app.py" not in text_of(tmp_path, given)


@pytest.mark.parametrize(
    ("line", "workers"),
    [
        (
            "fast slow -Q:fast mails -Q:slow reports -c:fast 8 -c 1",
            [("fast", ["mails"], 8), ("slow", ["reports"], 1)],
        ),
        (
            "-l INFO a b c --queues:1-2=mails,bulk -Q rest --concurrency:c,1=3",
            [("a", ["mails", "bulk"], 3), ("c", ["rest"], 3)],
        ),
        ("2 -Q:1 mails -Q:2 bulk -c4", [("default", ["mails"], 4), ("worker-2", ["bulk"], 4)]),
    ],
)
def test_each_node_of_celery_multi_has_its_own_options(tmp_path, line, workers):
    given = {**JOBS, "w.service": f"[Service]\nExecStart=celery -A jobs.all multi start {line}"}
    assert [tuple(one.values()) for one in written(tmp_path, given)["stack_workers"]] == workers
    assert ":" not in "".join(row.partition(":")[2] for row in said(tmp_path, {}, "left out"))
