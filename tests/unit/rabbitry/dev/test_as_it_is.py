"""Which commands and variables a project gets that runs as it is."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from rabbitry.detect import own_settings
from rabbitry.detect.dev_commands import Development
from rabbitry.detect.parsing import source_files
from rabbitry.dev.as_it_is import AsItIs, in_shell
from rabbitry.dev_shared.own_broker import OwnBroker
from rabbitry.errors import StackError
from tests.unit.shared.projects.layouts import laid
from tests.unit.shared.projects.under_dev import TASKS, project, report

DJANGO = {**TASKS, "manage.py": "import django\n"}


def shown(own: AsItIs) -> dict[str, str]:
    return {command.name: command.shown for command in own.commands()}


def test_without_commands_of_its_own_the_found_module_is_run(tmp_path: Path) -> None:
    files = {**TASKS, "Dockerfile": "CMD celery -A other worker -Q live\n"}
    assert shown(project(tmp_path, files)) == {
        "worker": "celery -q -A tasks worker -l INFO --without-mingle   # for tasks.py"
    }


def test_a_procfile_runs_as_written_without_its_servers_release_and_production_server(tmp_path: Path) -> None:
    lines = ["release: python manage.py migrate", "web: gunicorn shop.wsgi", "cache: redis-server"]
    lines += ["jobs: A=1 python manage.py celery worker -Q $QUEUES", "css: npm run watch"]
    own = project(tmp_path, {**DJANGO, "Procfile": "\r\n".join(lines)})
    assert shown(own) == {
        "jobs": "A=1 python manage.py celery worker -Q $QUEUES   # Procfile",
        "web": "python manage.py runserver --noreload 127.0.0.1:8000   # for manage.py",
        "css": "npm run watch   # Procfile",
    }
    assert [note.partition("   #")[0] for note in own.notes()] == [
        "left to you: python manage.py migrate",
        "not run: gunicorn shop.wsgi",
        "not run: redis-server",
    ]


def test_a_procfile_for_development_comes_first(tmp_path: Path) -> None:
    files = {**DJANGO, "Procfile": "worker: celery -A tasks worker -c 9", "Procfile.dev": "web: gunicorn x"}
    found = shown(project(tmp_path, files))
    assert found["web"] == "gunicorn x   # Procfile.dev" and "-c 9" not in found["worker"]


def test_the_settings_overrule_the_module(tmp_path: Path) -> None:
    found = shown(project(tmp_path, TASKS, frozenset({"stack_app_module"})))
    assert found["worker"].startswith("celery -q -A sample ") and found["worker"].endswith("settings.yml")


SCHEDULE, TABLE = {"has_schedule": True}, {"has_unused_table": True}
POE = '[tool.poe.tasks]\nclock.cmd = "celery -A tasks beat --scheduler shop.Clock"\n'


@pytest.mark.parametrize(
    ("facts", "files", "beat", "offered"),
    [
        ({}, {}, None, []),
        (SCHEDULE, {}, "", []),
        (SCHEDULE | TABLE, {"Procfile": "worker: celery -A tasks worker -B"}, None, []),
        (TABLE, {}, None, ["django"]),
        (SCHEDULE | TABLE, {}, "", ["django"]),
        (SCHEDULE | {"has_unused_redbeat": True}, {}, "", ["redbeat.RedBeatScheduler"]),
        (SCHEDULE | TABLE, {"pyproject.toml": POE}, "-S shop.Clock ", []),
        (
            {},
            {"start.sh": "celery -A tasks beat -S redbeat.RedBeatScheduler"},
            "-S redbeat.RedBeatScheduler ",
            [],
        ),
    ],
)
def test_beat_has_the_scheduler_that_the_project_names_and_no_other(tmp_path, facts, files, beat, offered):
    broker = OwnBroker(report=replace(report(""), **facts), url="", variables={})
    own = replace(project(tmp_path, TASKS | files), broker=broker)
    line = shown(own).get("beat")
    assert (line and re.search("-l INFO (.*)-s ", line)[1]) == beat
    assert re.findall(r"`stack_app_scheduler: (\S+)`", " ".join(own.notes())) == offered


def test_the_variables_are_the_shells_and_the_dotenv_files_and_no_address_of_the_stack(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("REGION", "shell")
    dotenv = "\ufeffexport A='x y' # why\r\nB=${A}z\r\nREGION=file\r\nno variable\r\n"
    given = project(tmp_path, {**TASKS, ".env": dotenv, ".env.example": "C=1"}).variables()
    assert (given["A"], given["B"], given["REGION"]) == ("x y", "x yz", "shell")
    assert not {"C", "CELERY_BROKER_URL", "CELERY_RESULT_BACKEND", "RABBITRY_SETTINGS"} & given.keys()


@pytest.mark.parametrize(
    ("line", "is_found"),
    [
        ('pika.ConnectionParameters("localhost")', True),
        ("cache = redis.Redis()", True),
        ('BROKER = "amqp://guest:guest@127.0.0.1"', True),
        ('BROKER = "redis://:pw@localhost"', False),
        ('# BROKER = "redis://localhost"', False),
        ('DATABASE = "postgres://localhost"', False),
    ],
)
def test_a_default_login_is_found_before_anything_is_installed(
    tmp_path: Path, line: str, is_found: bool
) -> None:
    laid(tmp_path, {**TASKS, "more.py": f"\n{line}\n"})
    assert Development.below(tmp_path).default_login({}) == "more.py:2" * is_found


FLASK = "def create_app():\n    return flask.Flask(__name__), None\n\nsite, store = create_app()\n"
MAIN = 'from web import site\n\nif __name__ == "__main__":\n    '


@pytest.mark.parametrize(
    ("script", "line"),
    [
        (MAIN + "site.run(debug=True)", "python start.py"),
        (MAIN + "sockets.run(site, port=8080)", "python start.py"),
        (MAIN + "asyncio.run(seed())", "flask --app 'web:site' run --no-reload --port 8000"),
    ],
)
def test_a_script_that_serves_the_web_application_comes_first(tmp_path: Path, script: str, line: str) -> None:
    laid(tmp_path, {**TASKS, "web.py": FLASK, "start.py": script})
    assert Development.below(tmp_path).web_server({"flask"}, 8000).line == line


def test_the_application_is_found_however_celery_was_imported(tmp_path: Path) -> None:
    laid(tmp_path, {"jobs.py": 'green = eventlet.import_patched("celery")\ncel = green.Celery()\n'})
    assert Development.below(tmp_path).module == "jobs:cel"


@pytest.mark.parametrize(("folders", "is_project"), [(["code"], True), (["shop", "blog"], False)])
def test_a_project_may_have_its_code_a_folder_down(tmp_path: Path, folders: list, is_project: bool) -> None:
    laid(tmp_path, {"README.md": "", **{f"{name}/tasks.py": TASKS["tasks.py"] for name in folders}})
    assert own_settings.top_for_dev(tmp_path) == (tmp_path if is_project else None)


def worker_variables(own: AsItIs) -> Mapping[str, str]:
    return own.commands()[0].variables


@pytest.mark.parametrize(
    ("files", "is_given"),
    [
        ({"conf.py": "from dotenv import load_dotenv"}, False),
        ({"conf.py": "import environ\nenviron.Env.read_env()"}, False),
        ({"conf.py": "from decouple import config"}, False),
        ({"conf.py": "settings = Dynaconf(load_dotenv=True)"}, False),
        ({"conf.py": 'text = open(f"{TOP}/.env").read()'}, False),
        ({"Procfile": "worker: uv run --env-file .env celery -A tasks worker"}, False),
        ({"Procfile": "worker: sh bin/start", "bin/start": ". ./.env\ncelery -A tasks worker"}, False),
        ({"conf.py": '"""Export .env first; dotenv is not used."""\n# load_dotenv()'}, True),
        ({"Procfile": "# needs .env\nworker: celery -A tasks worker"}, True),
        ({"unused.py": "from dotenv import load_dotenv"}, True),
    ],
)
def test_dotenv_is_left_to_a_process_that_reads_it(tmp_path: Path, files: dict, is_given: bool) -> None:
    base = {"tasks.py": f"import conf\n{TASKS['tasks.py']}", "conf.py": "", ".env": "SUBJECT=Order #1"}
    own = project(tmp_path, base | files)
    assert ("SUBJECT" in worker_variables(own)) == is_given
    assert any(line.endswith("/.env: SUBJECT") for line in own.differences(own.commands())) == is_given


def test_a_line_gets_the_variables_that_it_names_and_no_port_against_dotenv(tmp_path: Path) -> None:
    files = {"tasks.py": f"import dotenv\n{TASKS['tasks.py']}", ".env": "QUEUE=mails\nPORT=5000\nOTHER=1"}
    files["Procfile"] = "worker: celery -A tasks worker -Q ${QUEUE}\nweb: python tasks.py"
    worker, web = project(tmp_path, files).commands()
    assert {"QUEUE", "PORT", "OTHER"} & worker.variables.keys() == {"QUEUE"}
    assert "PORT" not in web.variables


def test_the_shell_wins_inside_of_a_value(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("DB_NAME", "scratch")
    own = project(tmp_path, {**TASKS, ".env": "DB_NAME=shop\nURL=db/${DB_NAME}"})
    assert worker_variables(own)["URL"] == "db/scratch"


def test_each_line_that_cannot_be_read_is_named_without_its_text(tmp_path: Path) -> None:
    procfile = "worker celery\n\n# why\nworker.mail: celery\nweb: run \\\n  --more"
    notes = project(tmp_path, {**TASKS, "Procfile": procfile, ".env": 'A=1\n\nB="secret\nsecret\n'}).notes()
    places = [re.search(r"line (\d+) of \S*?([.\w]+) ", note).groups() for note in notes]
    assert places == [("1", "Procfile"), ("4", "Procfile"), ("6", "Procfile"), ("3", ".env"), ("4", ".env")]
    assert "secret" not in "".join(notes)


def test_what_init_guesses_does_not_count_without_a_release(tmp_path: Path) -> None:
    settings = tmp_path / "settings.yml"
    settings.write_text("stack_app_module: tasks\n")
    guessed = {"stack_app_database_url": 'stack_app_database_url: "postgresql://"'}
    settings.write_text(own_settings.completed(settings, guessed))
    assert own_settings.stated(settings, as_it_is=True) == {"stack_app_module"}
    assert "stack_app_database_url" in own_settings.stated(settings)


def test_a_placeholder_of_an_earlier_init_reaches_no_process(tmp_path: Path) -> None:
    own = project(tmp_path, {**TASKS, ".env": "DATABASE_URL=sqlite:///shop"})
    stated, before = {"DATABASE_URL": "postgresql://", "MODE": "live"}, own.place.description
    description = replace(before, variables={**before.variables, **stated}, stated=list(stated))
    own = replace(own, place=replace(own.place, description=description))
    assert worker_variables(own)["DATABASE_URL"] == "sqlite:///shop"
    assert "variables from .rabbitry/settings.yml: MODE" in own.differences(own.commands())


def test_only_workers_that_would_share_a_node_name_get_one(tmp_path: Path) -> None:
    lines = [
        f"{name}: celery -A tasks worker {option}"
        for name, option in zip("abc", ("-n a", "", ""), strict=True)
    ]
    commands = project(tmp_path, {**TASKS, "Procfile": "\n".join(lines)}).commands()
    assert [command.variables.get("RABBITRY_NODE") for command in commands] == [None, None, "c"]


def test_a_command_has_the_library_path_that_macos_hides_from_its_shell() -> None:
    argv, given = in_shell("source /dev/null && printenv DYLD_LIBRARY_PATH", {"DYLD_LIBRARY_PATH": "/a b/$x"})
    left = {name: value for name, value in given.items() if not name.startswith("DYLD_")}
    assert subprocess.run(argv, env=left, capture_output=True, text=True).stdout == "/a b/$x\n"


def test_a_save_reads_no_other_python_file_and_no_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    laid(tmp_path, {"tasks.py": f"import conf\n{TASKS['tasks.py']}", "conf.py": "", "other.py": ""})
    before, read, read_bytes = Development.below(tmp_path), [], Path.read_bytes
    assert not before.reads_dotenv()
    laid(tmp_path, {"conf.py": "import dotenv", "Procfile": "jobs: celery -A tasks worker"})
    monkeypatch.setattr(os, "walk", None)
    monkeypatch.setattr(Path, "read_bytes", lambda path: read.append(path.name) or read_bytes(path))
    after = before.after([tmp_path / "conf.py", tmp_path / "Procfile"])
    assert after.reads_dotenv() and [start.name for start in after.own_starts()] == ["jobs"]
    assert set(read) == {"conf.py", "Procfile"}


def test_a_folder_of_data_is_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(source_files, "MOST_FILES", 3)
    kept = {**TASKS, "site/package.json": "", "shop/models.py": "", "shop/a/1.html": ""}
    data = [f"{folder}/{number}.jpg" for folder in ("media", "site/a", "shop/uploads") for number in range(4)]
    laid(tmp_path, kept | dict.fromkeys(data, ""))
    assert set(map(str, Development.below(tmp_path).layout.files.names)) == kept.keys()


def test_a_replaced_address_is_not_said_to_be_from_dotenv(tmp_path: Path) -> None:
    url = "redis://localhost:6379/0"
    files = {"tasks.py": f"import decouple\n{TASKS['tasks.py']}", ".env": f"CELERY_BROKER_URL={url}"}
    broker = OwnBroker(
        report=report("redis://redis:6379/0", ""), url=url, variables={"CELERY_BROKER_URL": url}
    )
    own = replace(project(tmp_path, files), broker=broker)
    (line,) = (line for line in own.differences(own.commands()) if "CELERY_BROKER_URL" in line)
    assert line.startswith("variables set by `dev`")


def test_beside_another_projects_dev_no_worker_has_the_default_node_name(tmp_path: Path) -> None:
    own = project(tmp_path, {**TASKS, "Procfile": "a: celery -A tasks worker\nb: celery -A tasks worker"})
    names = lambda own: [one.variables.get("RABBITRY_NODE") for one in own.commands()]  # noqa: E731
    assert names(own) == [None, "b"]
    assert names(replace(own, has_neighbours=True)) == ["a-app", "b-app"]


@pytest.mark.parametrize("text", ["{}", '{"stack_beat": false}', "stack_beat: false\n..."])
def test_settings_that_further_lines_would_break_are_refused(tmp_path, text):
    (settings := tmp_path / "settings.yml").write_text(text)
    with pytest.raises(StackError, match="stays as it is"):
        own_settings.completed(settings, {})


@pytest.mark.parametrize("start", ["", "\ufeff", "---\r\n# mine\r\n"])
def test_indented_settings_are_completed_and_keep_their_values(tmp_path, start):
    own = "  stack_acknowledge: late\n  other:\n    stack_queues: 1\n"
    (settings := tmp_path / "settings.yml").write_text(start + own, "utf-8")
    after = own_settings.completed(settings, {"stack_queues": "stack_queues:\n  - mail"})
    assert yaml.safe_load(after) == yaml.safe_load(own) | {"stack_queues": ["mail"]}


@pytest.mark.parametrize("first", ["<<:", ".shared: &shared"])
def test_settings_keep_their_variables_whatever_their_first_key(tmp_path, first):
    (settings := tmp_path / "settings.yml").write_text(f"{first}\n  other: 1\nstack_acknowledge: late\n")
    assert own_settings.stated(settings) == {"stack_acknowledge"}
