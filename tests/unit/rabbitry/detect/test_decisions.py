"""What `new app` writes for projects that say how they run."""

from __future__ import annotations

import os

import pytest
import yaml

from tests.unit.shared.projects.inventories import (
    IMAGE,
    JOBS,
    SITE,
    WORKER,
    evaluated,
    said,
    text_of,
    written,
)
from tests.unit.shared.projects.layouts import DJANGO, SETTINGS_BY_PLACE, moved

DEPLOYMENTS = {
    "Procfile": {"Procfile": f"# all\nworker: {WORKER}\n"},
    "compose.yaml": {
        "compose.yaml": f"services:\n  worker:\n    build: .\n    command: {WORKER}\n",
        "Dockerfile": IMAGE,
    },
    "Dockerfile": {"Dockerfile": f"{IMAGE}CMD {WORKER}\n"},
    "docker/work": {
        "compose.yml": "services: {worker: {build: {dockerfile: docker/Dockerfile}, command: /go}}",
        "docker/Dockerfile": f"{IMAGE}ARG AT=docker\nCOPY ${{AT}}/work \\\n  # the script\n  /go\n",
        "docker/work": f"#!/bin/bash\nset -e\nexec {WORKER}\n",
    },
}


@pytest.mark.parametrize("file", DEPLOYMENTS)
def test_the_projects_own_command_decides_and_is_named(tmp_path, file):
    text = text_of(tmp_path, JOBS | DEPLOYMENTS[file])
    line = (tmp_path / file).read_text().partition(WORKER)[0].count("\n") + 1
    assert f"stack_app_module: jobs.all  # from {file}:{line}\n" in text
    workers = yaml.safe_load(text)["stack_workers"]
    assert workers == [{"name": "default", "queues": ["mail", "bulk"], "concurrency": 8, "pool": "threads"}]


@pytest.mark.parametrize("file", DEPLOYMENTS)
@pytest.mark.parametrize(("encoding", "end"), [("utf-8-sig", "\r\n"), ("utf-16", "\r\n"), ("cp1252", "\r")])
def test_a_file_works_however_it_was_saved(tmp_path, file, encoding, end):
    clean = text_of(tmp_path, JOBS | DEPLOYMENTS[file])
    for name, text in DEPLOYMENTS[file].items():
        (tmp_path / name).write_bytes(f"{text}\n# größer\n".replace("\n", end).encode(encoding))
    assert text_of(tmp_path, {}) == clean


@pytest.mark.parametrize(
    ("name", "text", "reason"),
    [
        ("compose.yml", "services: [\n", "it is not valid YAML in line 2"),
        ("pyproject.toml", "```toml\n", "it is not valid TOML"),
        ("Procfile", "PK\x03\x04\0\0", "it is not a text file"),
        ("Procfile", "celery -A jobs worker", "line 1 is not like"),
        ("Dockerfile", "hello", "it has no line `FROM`"),
        ("jobs/__init__.py", "import celery (", "Python 3"),
    ],
)
def test_a_file_that_cannot_be_read_is_named(tmp_path, name, text, reason):
    note = said(tmp_path, {**JOBS, name: text}, "note")[0]
    assert note.startswith(f"not read, because {reason}") and note.endswith(f": {name}")


def test_a_pipe_is_named_and_not_waited_for(tmp_path):
    os.mkfifo(tmp_path / "Procfile")
    assert "not read, because it is not a regular file: Procfile" in said(tmp_path, JOBS, "note")


@pytest.mark.parametrize(
    "text", ["[]", "services: 1", "services: {a: 1, b: {build: [], volumes: [1, {}], extends: 2}}"]
)
def test_a_compose_file_of_another_shape_decides_nothing(tmp_path, text):
    assert written(tmp_path, {**JOBS, "compose.yml": text})["stack_app_module"] == "jobs.base"


def test_production_goes_before_development(tmp_path):
    service = "services:\n  worker:\n    {}command: celery -A jobs.all worker -Q {}\n"
    given = {
        **JOBS,
        "Dockerfile": IMAGE,
        "Procfile.dev": "worker: celery -A jobs.all worker -Q dev\n",
        "compose.yml": service.format("build: .\n    ", "any"),
        "compose.prod.yml": service.format("", "live"),
    }
    values = written(tmp_path, given)
    assert (values["stack_workers"][0]["queues"], values["stack_app_python"]) == (["live"], "3.12")


def test_each_worker_keeps_its_queues(tmp_path):
    lines = (
        "worker: celery -A jobs.all worker\ncelery_mail: celery -A jobs.all worker -Qmail --autoscale=6,2\n"
    )
    assert written(tmp_path, {**JOBS, "Procfile": lines})["stack_workers"] == [
        {"name": "default"},
        {"name": "mail", "queues": ["mail"], "autoscale": "6,2"},
    ]


@pytest.mark.parametrize(
    ("argument", "module"),
    [
        ("jobs.base.app", "jobs.base:app"),
        ("code.jobs.all", "jobs.all"),
        ("gone", "jobs.base"),
        ("$X", "jobs.base"),
    ],
)
def test_the_application_is_named_as_a_release_finds_it(tmp_path, argument, module):
    given = {**JOBS, "Procfile": f"worker: celery --app={argument} worker\n"}
    assert written(tmp_path, given)["stack_app_module"] == module


@pytest.mark.parametrize(
    ("line", "scheduler"),
    [
        ("beat -S django", "django_celery_beat.schedulers:DatabaseScheduler"),
        ("worker -B --scheduler=jobs.plan:Own", "jobs.plan:Own"),
        ("worker -B -S state.db", None),
    ],
)
def test_beat_keeps_its_scheduler(tmp_path, line, scheduler):
    given = {**JOBS, "Procfile": f"beat: celery -A jobs.all {line}\n"}
    assert written(tmp_path, given).get("stack_app_scheduler") == scheduler


def test_a_folder_src_is_no_package(tmp_path):
    values = written(tmp_path, {**moved(DJANGO, "src"), "src/__init__.py": ""})
    assert (values["stack_app_module"], values["stack_app_django_settings"]) == ("mill", "mill.settings")


def test_a_project_without_a_package_of_its_name_is_not_built(tmp_path):
    project = (
        '[project]\nname = "a"\ndependencies = ["celery"]\n[build-system]\nbuild-backend = "poetry.core"\n'
    )
    given = {"service/jobs.py": JOBS["jobs/base.py"], "pyproject.toml": project}
    decided = {"stack_app_source": "source", "stack_app_module": "service.jobs"}
    assert written(tmp_path, given) == decided | {"stack_app_results": "settings"}
    values = written(tmp_path, {"service/Procfile": "worker: celery -A jobs worker"})
    assert (values["stack_app_module"], values["stack_app_install"]) == ("jobs", "copy")
    assert values["stack_app_environment"] == {"PYTHONPATH": "service"}


def test_workers_and_web_server_keep_their_own_settings(tmp_path):
    own = SITE["mill/celery.py"].replace("mill.settings", "mill.working")
    values = written(tmp_path, {**SITE, "mill/celery.py": own, "mill/working.py": "A = 1"})
    assert values["stack_app_django_settings"] == "mill.working"
    assert values["stack_programs"][0]["environment"] == {"DJANGO_SETTINGS_MODULE": "mill.settings"}


@pytest.mark.parametrize(
    ("line", "packages", "command"),
    [
        (
            "gunicorn mill.wsgi -b 0.0.0.0:$PORT -w3 --reload --threads $N",
            "gunicorn",
            "gunicorn mill.wsgi -w 3",
        ),
        ("gunicorn --preload mill.wsgi --chdir=/app", "gunicorn", "gunicorn --preload mill.wsgi"),
        ("python manage.py runserver", "gunicorn", "gunicorn mill.wsgi:application"),
    ],
)
def test_the_web_server_listens_where_the_stack_says(tmp_path, line, packages, command):
    given = {**SITE, "Procfile": f"web: {line}\n", "requirements.txt": f"celery\n{packages}"}
    assert written(tmp_path, given)["stack_programs"] == [{"name": "web", "command": command, "port": 8000}]


@pytest.mark.parametrize(
    ("install", "groups", "extras"),
    [
        ("pip install --group server .[mail]", ["server"], ["mail"]),
        ("uv sync --no-dev --extra mail", ["server"], ["mail"]),
        ("uv sync --locked", ["dev", "server"], None),
    ],
)
def test_groups_and_extras_are_those_of_the_image_and_of_the_server(tmp_path, install, groups, extras):
    given = {name: text for name, text in SITE.items() if name != "requirements.txt"}
    given["pyproject.toml"] = (
        '[project]\ndependencies = ["celery"]\noptional-dependencies = {mail = ["a"]}\n'
        '[dependency-groups]\nserver = ["gunicorn"]\ndev = ["pytest"]\n'
    )
    given["Dockerfile"] = f'FROM python:3.12\nRUN {install}\nCMD ["gunicorn", "mill.wsgi"]\n'
    values = written(tmp_path, given)
    assert (values["stack_app_groups"], values.get("stack_app_extras")) == (groups, extras)


@pytest.mark.parametrize(
    ("image", "more", "python"),
    [
        ("python:3.12.4-slim", {}, "3.12"),
        ("python:3.8", {}, "3.11"),
        ("python:latest", {}, None),
        ("python:latest", {"requirements.txt": "celery[redis]==5.4.0\n"}, "3.12"),
        ("python:3.12", {".python-version": "3.13\n"}, None),
        ("python:3.12", {"pyproject.toml": '[project]\nrequires-python = ">=3.13"\n'}, None),
    ],
)
def test_the_images_python_is_written_unless_the_project_asks_for_another(tmp_path, image, more, python):
    given = {**JOBS, **more, "Dockerfile": f"FROM {image}\nCMD {WORKER}\n"}
    assert written(tmp_path, given).get("stack_app_python") == python


def test_in_place_of_a_development_server_another_is_proposed_for_its_application(tmp_path):
    site = "from flask import Flask\napp = Flask(__name__)\n"
    given = {**JOBS, "requirements.txt": "celery\nflask\n", "app.py": site, "demo.py": site}
    given["Procfile"] = "web: FLASK_APP=demo.py venv/bin/flask run\n"
    assert "stack_programs" not in written(tmp_path, given)
    assert '#     command: "gunicorn demo:app"' in text_of(tmp_path, given)
    assert "to serve demo.py, add gunicorn to your packages" in str(said(tmp_path, given, "edit"))


def test_the_image_and_the_settings_for_production_count_beside_a_procfile(tmp_path):
    given = {
        name: text.replace("settings.local", "settings.base") for name, text in SETTINGS_BY_PLACE.items()
    }
    given |= {
        "Procfile": "worker: celery -A config.celery_app worker",
        "compose.yml": "services: {web: {build: {dockerfile: local.Dockerfile}, command: gunicorn config}}",
        "local.Dockerfile": "FROM python:3.13\nRUN pip install a",
        "production.Dockerfile": "FROM python:3.12\nRUN pip install a",
    }
    values = written(tmp_path, given)
    assert values["stack_app_python"] == "3.12"
    assert values["stack_app_django_settings"] == "config.settings.production"


def test_a_web_server_that_is_a_project_of_its_own_is_named(tmp_path):
    given = {**moved(JOBS, "worker"), "site/main.py": "", "site/Procfile": "web: uvicorn main:app"}
    assert said(tmp_path, given, "note")[-1].startswith("the release cannot run `uvicorn main:app`")


def test_commands_and_file_names_stay_text_too(tmp_path):
    given = {**SITE, "Procfile.a\nstack_broker: redis": "web: gunicorn mill.wsgi --name '{{ 6 * 7 }}'\n"}
    assert evaluated(tmp_path, given, "stack_programs")[0]["command"].endswith("--name '{{ 6 * 7 }}'")
    assert "\nstack_broker" not in (tmp_path / "inventory.yml").read_text()


def test_a_django_project_whose_name_sounds_like_a_test_has_its_web_server(tmp_path):
    given = {name.replace("mill", "my_demo"): text.replace("mill", "my_demo") for name, text in SITE.items()}
    assert written(tmp_path, given)["stack_programs"][0]["command"] == "gunicorn my_demo.wsgi:application"


@pytest.mark.parametrize(("argument", "path"), [("jobs", "src/firm/shop"), ("firm.shop.jobs", None)])
def test_a_module_that_is_named_from_inside_a_package_keeps_that_name(tmp_path, argument, path):
    given = dict.fromkeys(("setup.py", "src/firm/__init__.py", "src/firm/shop/__init__.py"), "")
    given |= {"src/firm/shop/jobs.py": JOBS["jobs/base.py"], "requirements.txt": "celery\n"}
    values = written(tmp_path, given | {"Procfile": f"worker: celery -A {argument} worker"})
    assert values["stack_app_module"] == argument
    assert values.get("stack_app_environment", {}).get("PYTHONPATH") == path
    assert values.get("stack_app_install") == ("copy" if path else None)


@pytest.mark.parametrize("file", ["README.md", "Makefile", "etc/worker.service"])
def test_a_command_in_another_file_names_only_the_application(tmp_path, file):
    values = written(tmp_path, {**JOBS, file: f"run: {WORKER}\n"})
    assert values["stack_app_module"] == "jobs.all" and "stack_workers" not in values


def test_a_command_names_the_application_behind_other_options_too(tmp_path):
    values = written(tmp_path, {**JOBS, "README.md": "celery --workdir . -A jobs.all worker\n"})
    assert values["stack_app_module"] == "jobs.all"


def test_the_application_of_another_program_on_the_line_is_not_taken(tmp_path):
    line = "pip install celery && flask --app jobs.all run\n"
    plain = written(tmp_path / "plain", JOBS)["stack_app_module"]
    assert written(tmp_path / "told", {**JOBS, "README.md": line})["stack_app_module"] == plain != "jobs.all"
