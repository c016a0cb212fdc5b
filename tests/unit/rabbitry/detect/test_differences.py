"""What would differ on a server is carried over, or it is on the screen."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import open_variables

from tests.unit.shared.projects.inventories import IMAGE, JOBS, said, text_of, written

WORKER = "celery -A jobs.all worker"
COMPOSE = f"services:\n  w:\n    build: .\n    env_file: [.env]\n    command: {WORKER}"
READS = 'import os\nos.getenv("RELAY", "far"), os.getenv("SIZE", "9")\n'
PINNED = {**JOBS, "requirements.txt": "celery==5.6.3\n", "Dockerfile": f"{IMAGE}CMD {WORKER} -l info"}


@pytest.mark.parametrize("deployment", [{"compose.yml": COMPOSE}, {"Procfile": f"w: {WORKER}"}, {}])
def test_a_value_of_an_unloaded_dotenv_is_asked_for_until_it_is_given(tmp_path, deployment):
    given = {**JOBS, **deployment, ".env": "RELAY=hush\nSIZE=9\nLATE=1\nAWS_REGION=a\nCOMPOSE_FILE=b\n"}
    given |= {"jobs/base.py": READS + JOBS["jobs/base.py"], "later.py": 'import os\nos.getenv("LATE")'}
    assert "values for LATE, RELAY;" in said(tmp_path, given, "edit")[0]
    assert said(tmp_path, given, "differs")[0].endswith(": AWS_REGION")
    (path := tmp_path / "settings.yml").write_text(text_of(tmp_path, given))
    assert "hush" not in path.read_text()
    assert ": RELAY\nhint: " in "".join(open_variables.warnings(path, {"LATE"}))
    assert not [*open_variables.warnings(path, {"LATE", "RELAY"})]


@pytest.mark.parametrize(
    "loads", ["dotenv.load_dotenv()", 'for a in open(".env"): os.environ.setdefault(*a.split("="))']
)
def test_a_dotenv_that_the_code_loads_is_no_difference(tmp_path, loads):
    code = f"{loads}\n{READS}{JOBS['jobs/base.py']}"
    given = {**PINNED, "compose.yml": COMPOSE, ".env": "RELAY=a\nTZ=b", "jobs/base.py": code}
    (account,) = said(tmp_path, given, "differs")
    assert "stack_app_run_as" in account and not said(tmp_path, given, "edit")


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({"Dockerfile": IMAGE.replace("3.12", "3.9")}, "Python 3.11, where Dockerfile:1 has 3.9"),
        ({".python-version": "3.8.2"}, "Python 3.11, where .python-version has 3.8"),
        ({"requirements.txt": "celery==5.6.3\nsix>1"}, "versions that requirements.txt leaves open: six"),
        ({"Dockerfile": f"{IMAGE}RUN mkdir a && playwright install"}, "not run: `playwright install`"),
        ({"Procfile": f"w: make data && {WORKER}"}, "not run: `make data`"),
        ({"Dockerfile": f"{IMAGE}RUN curl -sSLo model.bin https://example.org/m"}, "not run: `curl`"),
        ({"Dockerfile": f"{IMAGE}RUN python -c 'import nltk; nltk.download()'"}, "not run: `python`"),
        ({"Dockerfile": f"{IMAGE}RUN python -m spacy download en"}, "not run: `python -m spacy`"),
        ({"Procfile": f"w: ddtrace-run {WORKER}"}, "not run: `ddtrace-run`"),
        ({"Procfile": f"w: {WORKER} -O fair -E -b amqp://me:hush@mq"}, "the worker lacks: `-O`, `-b`"),
        ({"Procfile": f"w: {WORKER}\nmail: mailhog\nr: redis-server"}, "no service for: `mail`"),
        ({"compose.yml": COMPOSE}, "no variables from the file that compose.yml:4 names"),
    ],
)
def test_a_difference_has_its_row(tmp_path, given, text):
    assert said(tmp_path, PINNED | given, "differs")[:-1] == [text]


@pytest.mark.parametrize(
    ("step", "asked"),
    [
        ("apt-get install gcc curl binutils", "`binutils`"),
        ("pip install --retries 3 --timeout 1.5 3to2", "`3to2`"),
        ("apt-get install -o Acquire::Retries=3 qpdf", "`qpdf`"),
        ("apt-get install gcc libpq-dev ffmpeg && pip install celery", ""),
    ],
)
def test_a_package_that_only_the_image_has_is_asked_about(tmp_path, step, asked):
    edits = said(tmp_path, PINNED | {"Dockerfile": f"{IMAGE}RUN {step}"}, "edit")
    assert [edit.partition(", and")[0] for edit in edits] == (
        [f"x.yml: your image installs {asked}"] if asked else []
    )
    assert all("stack_app_packages" in edit for edit in edits)


def test_a_constraints_file_is_carried_over(tmp_path):
    given = {**JOBS, "Dockerfile": IMAGE.replace(" -r", " -c pins.txt -r"), "pins.txt": "celery==5.6.3"}
    assert written(tmp_path, given)["stack_app_constraints"] == ["pins.txt"]
    assert not said(tmp_path, given, "differs")[:-1]


@pytest.mark.parametrize(
    ("pin", "is_old"), [("==4.4.7", True), ("<5", True), ("==5.2.7", False), (">4", False)]
)
def test_a_celery_that_no_server_runs_is_named(tmp_path, pin, is_old):
    assert (
        "5.2 or newer" in str(said(tmp_path, {**JOBS, "requirements.txt": f"celery{pin}"}, "edit"))
    ) == is_old


@pytest.mark.parametrize(("url", "rows"), [("redis://cache", 0), ("db+postgresql://db/shop", 1)])
def test_a_backend_that_the_deployment_has_replaced_stays_replaced(tmp_path, url, rows):
    given = {**PINNED, "Procfile": f"w: CELERY_RESULT_BACKEND={url} {WORKER}"}
    assert written(tmp_path, given)["stack_app_results"] == "redis"
    assert len(said(tmp_path, given, "differs")[:-1]) == rows


@pytest.mark.parametrize(
    ("more", "results"),
    [
        ({}, "settings"),
        ({"conf.py": "# Celery has no result backend: none\n# result_backend = 'rpc://'\n"}, "settings"),
        ({"views.py": "def order(request):\n    return send.delay(request.GET.get('id')).id\n"}, "settings"),
        ({"jobs/base.py": 'from celery import Celery\napp = Celery("jobs", backend="redis://")\n'}, None),
        ({"conf.py": "CELERY_RESULT_BACKEND = 'redis://'\n"}, None),
        ({"conf.py": "from stack_settings import *\n"}, None),
        ({".env.example": "CELERY_RESULT_BACKEND=\n"}, None),
        ({"config/production.yaml": "celery:\n  result_backend: redis://localhost/1\n"}, None),
        ({"settings.json": '{"CELERY_RESULT_BACKEND": "redis://localhost/1"}'}, None),
        ({"site.ini": "[celery]\nbackend = redis://localhost/1\n"}, None),
        ({"pyproject.toml": '[build-system]\nbuild-backend = "hatchling.build"\n'}, "settings"),
        ({"flows.py": "from celery import chord\n"}, None),
        ({"test_add.py": "assert add.delay(2, 3).get(timeout=60) == 5\n"}, None),
        ({"views.py": "from celery.result import AsyncResult\n"}, None),
        ({"views.py": "job = add.delay(2, 3)\nprint(job.ready())\n"}, None),
        ({"views.py": "job = add.delay(2, 3)\nprint(job.result)\n"}, None),
        ({"long.py": "import celery\ncelery.current_task.update_state(state='HALF')\n"}, None),
        ({"threads.py": "import celery\nprint(future.result())\n"}, "settings"),
        ({"models.py": "order = Order.objects.get()\n"}, "settings"),
    ],
)
def test_a_project_without_a_sign_of_a_result_backend_stores_no_results(tmp_path, more, results):
    assert written(tmp_path, {**JOBS, **more}).get("stack_app_results") == results


@pytest.mark.parametrize(
    "given",
    [
        {"Dockerfile": f"{IMAGE}RUN apt-get install curl libpq5 && curl -sSL example.org/i | python -"},
        {"Dockerfile": f"{IMAGE}RUN sed -i 's/\\r$//g' /start && cp /start /begin"},
        {
            "Procfile": "w: sh start.sh",
            "start.sh": f"python << END\nimport socket\nEND\ncurl -f db:80\n{WORKER}",
        },
        {".env": "DEBUG=1\nimage_user=a\nPOSTGRES_INITDB_ARGS=b\n"},
        {"Dockerfile": "", "pyproject.toml": '[project]\nrequires-python = ">=3.11"'},
    ],
)
def test_what_no_task_notices_has_no_row(tmp_path, given):
    assert said(tmp_path, PINNED | given, "differs")[:-1] == []


def test_a_variable_that_only_settings_for_development_read_is_not_asked_for(tmp_path):
    given = {**PINNED, ".env": "USE_DOCKER=yes\n", "conf/local.py": 'import os\nos.environ["USE_DOCKER"]\n'}
    assert not said(tmp_path, given, "edit")
