"""What a deployment file says and the inventory lacks is named, and so is each file that was not followed."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses

from rabbitry.detect import comparison
from rabbitry.detect.observed import Observation
from rabbitry.detect.project import read_project
from rabbitry.detect.steps import MIGRATE
from tests.unit.shared.projects.inventories import IMAGE, JOBS, SITE, said, text_of, written
from tests.unit.shared.projects.layouts import laid

WORKER = "celery -A jobs.all worker"
COMPOSE = f"services:\n  worker:\n    command: {WORKER}"


@pytest.mark.parametrize("command", ["python start_over.py", f"{WORKER} -Q slow"])
def test_a_service_behind_a_profile_is_left_out(tmp_path, command):
    compose = f"{COMPOSE}\n  init-db:\n    profiles: [tools]\n    command: {command}"
    given = {**JOBS, "start_over.py": "", "compose.yaml": compose}
    assert command.split()[-1] not in text_of(tmp_path, given)


def test_a_default_is_not_the_value_where_the_dotenv_of_compose_has_one(tmp_path):
    given = {**JOBS, "compose.yaml": f"{COMPOSE} -Q ${{QUEUES:-celery}} -c ${{PROCESSES:-16}}"}
    assert written(tmp_path, given)["stack_workers"] == [
        {"name": "default", "queues": ["celery"], "concurrency": 16}
    ]
    assert "stack_workers" not in written(tmp_path, {".env": "QUEUES=mails,reports\nPROCESSES=1\n"})
    assert "the worker lacks: `-Q`, `-c`" in said(tmp_path, {}, "differs")


@pytest.mark.parametrize("script", [". ./.env\n{} -c ${{N:-16}}", "N=16\n[ -f big ] && N=1\n{} -c $N"])
def test_a_value_that_a_script_may_change_is_not_written(tmp_path, script):
    given = {**JOBS, "Procfile": "worker: ./go.sh", "go.sh": script.format(WORKER), ".env": "N=1"}
    assert "stack_workers" not in written(tmp_path, given)
    assert "the worker lacks: `-c`" in said(tmp_path, given, "differs")


@pytest.mark.parametrize("command", ["python shopctl.py celery worker -c 1", "shop-server celery worker"])
def test_a_worker_behind_a_command_of_the_project_is_asked_about(tmp_path, command):
    (edit,) = said(tmp_path, {**JOBS, "shopctl.py": "", "Procfile": f"worker: {command}"}, "edit")
    assert command.partition(" celery")[0] in edit and "(Procfile:1)" in edit


@pytest.mark.parametrize("line", [f"set -- {WORKER}", "echo starting the celery worker"])
def test_a_command_of_the_shell_is_not_taken_for_one_that_starts_the_worker(tmp_path, line):
    assert said(tmp_path, {**JOBS, "Procfile": "worker: ./go.sh", "go.sh": line}, "edit") == []


def test_a_service_whose_command_a_server_runs_is_not_said_to_be_missing(tmp_path):
    services = {"web": "", "worker": ", command: celery -A mill worker", "css": ", command: tailwindcss"}
    compose = "".join(f"  {name}: {{build: ., profiles: [a]{more}}}\n" for name, more in services.items())
    given = {**SITE, "Dockerfile": f"{IMAGE}CMD gunicorn mill.wsgi\n", "compose.yml": f"services:\n{compose}"}
    assert "no service for: `css`" in said(tmp_path, given, "differs")


@pytest.mark.parametrize("command", ["python manage.py runserver", "daphne mill.asgi:application"])
def test_a_web_server_in_whose_place_another_runs_is_named(tmp_path, command):
    notes = said(tmp_path, {**SITE, "Procfile": f"web: {command}"}, "note")
    assert f"`{command}` (Procfile:1)" in notes[-1]


@pytest.mark.parametrize(("step", "is_asked"), [("npm ci && npm run build", True), ("make", False)])
def test_a_front_end_that_no_release_builds_is_asked_for(tmp_path, step, is_asked):
    given = {**SITE, "Dockerfile": f"{IMAGE}RUN {step}\nCMD gunicorn mill.wsgi\n"}
    laid(tmp_path, given)
    build = {"kind": "build", "name": "npm run build", "at": "Dockerfile:5", "optional": True}
    assert comparison.needs_of(read_project(tmp_path)) == ([build] if is_asked else [])


@pytest.mark.parametrize("imported", ["jobs.options", ""])
def test_django_that_only_the_import_shows_gets_its_migrations(tmp_path, imported):
    laid(tmp_path, {**JOBS, "jobs/options.py": "DEBUG = False\n"})
    project = read_project(tmp_path, seen=Observation(Uses(django_settings=imported), ".venv", {}))
    assert (project.django_settings.text if project.django_settings else "") == imported
    assert [step.words for step in project.steps.release] == ([MIGRATE] if imported else [])


UNIT = f"[Service]\nExecStart=/v/bin/{WORKER} -Q mail"


@pytest.mark.parametrize(
    ("given", "named"),
    [
        ({"deploy/default/celeryd": 'CELERYD_NODES="quick slow"'}, ["deploy/default/celeryd"]),
        ({"etc/w.service": UNIT, "etc/all.conf": f"command={WORKER}"}, ["etc/all.conf", "etc/w.service"]),
        ({"inbox.service": "ExecStart=python inbox.py"}, ["inbox.service"]),
        ({"k8s/w.yaml": "args:\n  - celery\n  - -A\n  - jobs"}, ["k8s/w.yaml"]),
        ({f"etc/{name}.service": UNIT for name in "abcd"}, ["etc/"]),
        ({"Procfile": "w: celery multi start a b"}, ["Procfile"]),
        (
            {"jobs/settings_production.py": "", "requirements-prod.txt": ""},
            ["jobs/settings_production.py", "requirements-prod.txt"],
        ),
        ({"jobs.egg-info/PKG-INFO": WORKER}, []),
        ({"fly.toml": "", ".env.production": ""}, [".env.production", "fly.toml"]),
        ({"Procfile": "w: sh prod.sh", "prod.sh": WORKER, "compose.yml": COMPOSE}, []),
        ({"README.md": WORKER, "dev/w.service": UNIT, "jobs/products.py": "", "webpack.prod.js": ""}, []),
        ({"jobs/base.py": f"import jobs.production\n{JOBS['jobs/base.py']}", "jobs/production.py": ""}, []),
    ],
)
def test_a_file_for_production_or_workers_is_followed_or_named(tmp_path, given, named):
    assert sorted(row.split()[0] for row in said(tmp_path, JOBS | given, "not used")) == named


@pytest.mark.parametrize(
    ("group", "taken", "is_named"),
    [
        ('prod = ["sentry"]', ["prod"], False),
        ('pg = ["psycopg"]', None, True),
        ('worker = ["a"]', None, True),
        ('dev = ["psycopg"]', None, False),
        ('docs = ["mkdocs"]', None, False),
    ],
)
def test_a_group_for_a_server_is_taken_or_named(tmp_path, group, taken, is_named):
    listed = f'[project]\ndependencies = ["celery"]\n[dependency-groups]\n{group}\n'
    given = {"jobs.py": JOBS["jobs/base.py"], "pyproject.toml": listed}
    assert written(tmp_path, given).get("stack_app_groups") == taken
    assert bool(said(tmp_path, given, "not used")) == is_named
