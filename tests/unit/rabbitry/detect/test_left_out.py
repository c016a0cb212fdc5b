"""What a deployment file says and the inventory lacks is named, with its file and line."""

from __future__ import annotations

import pytest

from rabbitry.detect import comparison
from rabbitry.detect.project import read_project
from tests.unit.shared.projects.inventories import IMAGE, JOBS, SITE, said, text_of, with_settings, written
from tests.unit.shared.projects.layouts import laid

WORKER = "celery -A jobs.all worker"
COMPOSE = f"services:\n  worker:\n    command: {WORKER}"
PROGRAM = f"[program:mail]\ncommand={WORKER}"


def left_out(root, given):
    laid(root, given)
    return {
        f"{stated.where} {kind.name.lower()} {stated.text}" for kind, stated in read_project(root).left_out
    }


@pytest.mark.parametrize(
    ("given", "things"),
    [
        ({"Procfile": f"worker: {WORKER} -Q a -c 2"}, []),
        (
            {"Procfile": f"worker: TZ=UTC ddtrace-run {WORKER} -O fair -P own:Pool\nmail: mailhog"},
            [
                "1 variable TZ",
                "1 command ddtrace-run",
                "1 option -O fair",
                "1 option -P own:Pool",
                "2 process mail",
            ],
        ),
        ({"Procfile": f"a: {WORKER} -c 2\nb: {WORKER} -c 4"}, ["2 process b"]),
        (
            {"Procfile": f"a: {WORKER}\nb: celery -A jobs.all beat --max-interval=5"},
            ["2 option --max-interval 5"],
        ),
        ({"Procfile": f"a: {WORKER} -b amqp://me:hush@mq"}, ["1 option -b"]),
        ({"Procfile": f"a: {WORKER}\nweb: gunicorn jobs.all -w 2 --threads $N"}, ["2 option --threads ${N}"]),
        (
            {"Procfile": f"a: make assets || touch failed; {WORKER}"},
            ["1 command make assets", "1 command touch failed"],
        ),
        (
            {"compose.yml": f"{COMPOSE}\n    cpus: 1\n    volumes: [.:/app, up:/up]\n    env_file: a"},
            ["4 key cpus", "5 volume /up", "6 key env_file: a"],
        ),
        (
            {
                "compose.yml": f"{COMPOSE}\n    environment:\n      - PASSED\n      - CELERY_BROKER_URL=redis://r"
            },
            ["5 variable PASSED", "6 replaced CELERY_BROKER_URL"],
        ),
        (
            {"compose.yml": f"{COMPOSE}\n    extends: base\ninclude: [more.yml]"},
            ["4 key extends", "5 process include"],
        ),
        (
            {"w.service": f"[Service]\n  Nice = 5\nEnvironment=A=1 \\\n B=2\nExecStart={WORKER} -Q %i"},
            ["2 key nice", "3 variable A", "3 variable B", "5 option -Q ${?}"],
        ),
        (
            {"all.conf": f"{PROGRAM}\nnumprocs=2\n[program:old]\ncommand={WORKER} -Q old\nautostart=false"},
            ["3 key numprocs", "5 process old"],
        ),
        (
            {
                "Dockerfile": f"{IMAGE}\n# Tools\nRUN apt-get install -y \\\n  # PDF\n  ffmpeg wkhtmltopdf\n"
                f"RUN pip install --pre celery flower==2.0 && yarn build\nUSER app\nCMD {WORKER}"
            },
            [
                "7 package wkhtmltopdf",
                "10 package flower==2.0",
                "10 option --pre",
                "10 build yarn build",
                "11 key USER",
            ],
        ),
    ],
)
def test_all_that_is_not_taken_is_named_and_nothing_else(tmp_path, given, things):
    (file,) = given
    assert left_out(tmp_path, JOBS | given) == {f"{file}:{thing}" for thing in things}


def test_a_row_has_the_things_of_one_kind_in_one_file(tmp_path):
    given = {**JOBS, "Procfile": f"a: {WORKER} -Q a -E\nb: {WORKER} -Q b -l debug -E"}
    assert said(tmp_path, given, "left out") == ["Procfile, options: `-E` (line 1, 2), `-l debug` (line 2)"]


@pytest.mark.parametrize("command", ["python start_over.py", f"{WORKER} -Q slow"])
def test_a_service_behind_a_profile_is_left_out(tmp_path, command):
    compose = f"{COMPOSE}\n  init-db:\n    profiles: [tools]\n    command: {command}"
    given = {**JOBS, "start_over.py": "", "compose.yaml": compose}
    assert left_out(tmp_path, given) == {"compose.yaml:4 process init-db"}
    assert command.split()[-1] not in text_of(tmp_path, given)


def test_a_default_is_not_the_value_where_the_dotenv_of_compose_has_one(tmp_path):
    given = {**JOBS, "compose.yaml": f"{COMPOSE} -Q ${{QUEUES:-celery}} -c ${{PROCESSES:-16}}"}
    assert written(tmp_path, given)["stack_workers"] == [
        {"name": "default", "queues": ["celery"], "concurrency": 16}
    ]
    assert "stack_workers" not in written(tmp_path, {".env": "QUEUES=mails,reports\nPROCESSES=1\n"})
    assert left_out(tmp_path, {}) == {
        "compose.yaml:3 option -Q ${QUEUES}",
        "compose.yaml:3 option -c ${PROCESSES}",
    }


@pytest.mark.parametrize("script", [". ./.env\n{} -c ${{N:-16}}", "N=16\n[ -f big ] && N=1\n{} -c $N"])
def test_a_value_that_a_script_may_change_is_not_written(tmp_path, script):
    given = {**JOBS, "Procfile": "worker: ./go.sh", "go.sh": script.format(WORKER), ".env": "N=1"}
    assert "stack_workers" not in written(tmp_path, given)
    assert "`-c ${N}`" in str(said(tmp_path, given, "left out"))


@pytest.mark.parametrize(
    ("name", "text", "value"),
    [
        ("w.service", "[Service]\nEnvironment=A=100%%\nExecStart={}", "100%"),
        ("w.conf", '[supervisord]\nenvironment=B="x, y",A="a b"\n[program:w]\ncommand={}', "a b"),
        ("w.service", "[Service]\nEnvironment='A=a ; b'\nExecStart={}", "a ; b"),
        ("w.conf", "[program:mail]\nenvironment=A=%(program_name)s\ncommand={}", "mail"),
        ("Dockerfile", 'FROM python\nENV A="\\$5"\nCMD {}', None),
    ],
)
def test_a_variable_is_what_its_format_says_or_has_no_value(tmp_path, name, text, value):
    given = with_settings('os.getenv("A")', **{name: text.format("celery -A mill worker")})
    assert written(tmp_path, given).get("stack_app_environment", {}).get("A") == value
    assert (f"{name}:2 variable A" in left_out(tmp_path, given)) is (value is None)


def test_a_thing_of_a_base_file_is_named_with_that_file(tmp_path):
    addition = "services:\n  worker:\n    environment: {B: 2}"
    given = {**JOBS, "compose.yml": f"{COMPOSE}\n    environment: [A=1]", "compose.prod.yml": addition}
    assert {"compose.yml:4 variable A", "compose.prod.yml:3 variable B"} <= left_out(tmp_path, given)


@pytest.mark.parametrize("command", ["python shopctl.py celery worker -c 1", "shop-server celery worker"])
def test_a_worker_behind_a_command_of_the_project_is_asked_about(tmp_path, command):
    (edit,) = said(tmp_path, {**JOBS, "shopctl.py": "", "Procfile": f"worker: {command}"}, "edit")
    assert command.partition(" celery")[0] in edit and "(Procfile:1)" in edit


def test_what_each_release_runs_is_not_called_left_out(tmp_path):
    image = f"{IMAGE}CMD python manage.py migrate && python manage.py collectstatic && python manage.py warm"
    given = {**SITE, "Procfile": "worker: celery -A mill worker", "docker/Dockerfile": image}
    assert [thing.split()[-1] for thing in left_out(tmp_path, given)] == ["warm"]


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


@pytest.mark.parametrize(
    ("added", "where"),
    [("", "jobs.service:3"), ("ExecStart=\nExecStart=$BIN -A jobs.all worker", "jobs.service.d/own.conf:4")],
)
def test_a_drop_in_is_part_of_its_unit(tmp_path, added, where):
    unit = "[Service]\nUser=jobs\nExecStart=/bin/sh -c '${BIN} -A ${APP} worker'\n"
    drop_in = f"[Service]\nEnvironment=BIN=/srv/venv/bin/celery \"APP='jobs.all'\"\n{added}\n"
    laid(tmp_path, {**JOBS, "jobs.service": unit, "jobs.service.d/own.conf": drop_in})
    project = read_project(tmp_path)
    assert [(one.text, one.where) for one in project.modules] == [("jobs.all", where)]
    assert not [stated for kind, stated in project.left_out if kind.name == "PROCESS"]


def test_a_drop_in_without_its_unit_is_a_service(tmp_path):
    drop_in = "[Service]\nExecStart=\nExecStart=celery -A jobs.all worker -Q mail\n"
    laid(tmp_path, {**JOBS, "jobs.service.d/own.conf": drop_in})
    project = read_project(tmp_path)
    assert [(one.text, one.where) for one in project.modules] == [("jobs.all", "jobs.service.d/own.conf:3")]
