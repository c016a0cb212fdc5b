"""Which files of a large project count, and what is said of those that were not understood."""

from __future__ import annotations

import pytest

from tests.unit.shared.projects.inventories import IMAGE, JOBS, SITE, said, text_of, with_settings, written

PART = """import environ
env = environ.Env()
SECRET_KEY = env("MILL_KEY", default="")
DATABASES = {"default": env.db("MILL_DATABASE_URL", default="postgres:///mill")}
"""
BUILDER = "FROM python:3.14 AS build\nRUN apt-get install git\n"


@pytest.mark.parametrize(
    ("line", "file"),
    [
        ('include("shipped.dist.py", optional("absent.py"))', "mill/shipped.dist.py"),
        ('include("parts/*.py")', "mill/parts/base.py"),
        ('exec(open(HERE + "/../site-wide.py").read())', "site-wide.py"),
    ],
)
def test_settings_are_followed_into_the_files_that_they_name(tmp_path, line, file):
    given = {
        **SITE,
        "mill/settings.py": line,
        file: PART,
        "other/parts/x.py": 'import os\nos.environ["FOREIGN"]',
    }
    values = written(tmp_path, given)
    assert values["stack_app_environment"].keys() == {"MILL_KEY", "MILL_DATABASE_URL"}
    assert values["stack_app_database_url"] == "postgresql://"
    assert said(tmp_path, given, "note") == [] and "FOREIGN" not in text_of(tmp_path, given)


def test_settings_without_a_database_and_a_key_were_not_understood(tmp_path):
    given = {**SITE, "mill/settings.py": "globals().update(load())  # SECRET_KEY\nprint(DATABASES)"}
    assert said(tmp_path, given, "note")[0].startswith("not understood: mill/settings.py")
    assert "stack_app_environment" in said(tmp_path, given, "edit")[0]


@pytest.mark.parametrize("name", ["entrypoint-unit-tests.sh", "runtests.sh", "e2e/start.sh"])
def test_a_script_for_tests_is_no_evidence(tmp_path, name):
    script = "python manage.py loaddata sample\ncelery -A mill worker -Q trial\n"
    assert text_of(tmp_path / "a", {**SITE, name: script}) == text_of(tmp_path / "b", SITE)


@pytest.mark.parametrize("name", ["speed-test.sh", "latest.sh", "test_project/start.sh"])
def test_a_name_that_only_resembles_that_of_a_test_counts(tmp_path, name):
    assert "live" in text_of(tmp_path / "speed-test", {**SITE, name: "celery -A mill worker -Q live\n"})


def test_a_start_script_in_the_images_root_gives_its_steps_but_no_tests_or_own_variables(tmp_path):
    steps = "".join(f"python manage.py {name}\n" for name in ("test", "makemigrations --check", "seed"))
    given = {
        "Dockerfile": f'{IMAGE}COPY docker/go.bash /\nCMD ["/go.bash"]\n',
        "docker/go.bash": f"{steps}sh docker/work.sh\n",
        "docker/work.sh": "FILES=$(ls)\ncelery -A mill worker\n",
    }
    text = text_of(tmp_path, {**SITE, **given})
    assert "django seed" in text and not any(word in text for word in ("test", "--check", "FILES"))


@pytest.mark.parametrize(
    ("given", "python"),
    [
        ({"Dockerfile.front": f"{BUILDER}FROM nginx\nCOPY --from=build /static /html\n"}, None),
        ({"manual/Dockerfile": BUILDER, "manual/requirements.txt": "mkdocs\n"}, None),
        ({"Dockerfile.integration-tests": BUILDER}, None),
        ({"Dockerfile": f"{BUILDER}FROM debian\nCOPY --from=build /usr /usr\nCMD gunicorn x\n"}, "3.14"),
    ],
)
def test_only_the_applications_image_gives_python_and_packages(tmp_path, given, python):
    values = written(tmp_path, {**JOBS, **given})
    assert values.get("stack_app_python") == python and ("stack_app_packages" in values) == bool(python)


def test_an_application_of_a_computed_class_goes_before_that_of_a_test(tmp_path):
    given = {"mill/celery.py": "app = celery_class()\n", "conftest.py": JOBS["jobs/base.py"]}
    assert written(tmp_path, {**SITE, **given})["stack_app_module"] == "mill"


def test_the_screen_names_what_production_needs_and_asks_for_no_optional_address(tmp_path):
    lines = """SECRET_KEY = "x"
TRACES = os.getenv("TRACES_BROKER_URL")
SCHEME = {"AUDIT": (bool, True)}
env = environ.Env(**SCHEME)
AUDIT = env("AUDIT")
BROKER_URL, OPTIONS = os.getenv("MILL_BROKER_URL", "amqp://"), os.getenv("MILL_BROKER_OPTIONS")
AES = os.getenv("AES_KEY", ".")
CLIENTS = os.getenv("CLIENTS")
if not CLIENTS:
    if not DEBUG:
        raise ValueError
"""
    given = with_settings(lines, Procfile="worker: AES_KEY=abc celery -A mill worker\n")
    assert said(tmp_path, given, "edit") == ["x.yml: values for AES_KEY"]
    assert [note.split()[-1] for note in said(tmp_path, given, "note")] == ["TRACES_BROKER_URL", "CLIENTS"]
