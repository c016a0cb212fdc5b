"""Which files of a large project count, and what is said of those that were not understood."""

from __future__ import annotations

import pytest

from tests.unit.shared.projects.inventories import IMAGE, JOBS, SITE, said, text_of, written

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
        ({"Dockerfile": BUILDER}, "3.14"),
    ],
)
def test_only_the_applications_image_gives_python_and_packages(tmp_path, given, python):
    values = written(tmp_path, {**JOBS, **given})
    assert values.get("stack_app_python") == python and ("stack_app_packages" in values) == bool(python)


def test_an_image_that_copies_its_python_gives_its_packages(tmp_path):
    image = f"{BUILDER}FROM debian\nCOPY --from=build /usr /usr\nCMD gunicorn x\n"
    assert written(tmp_path, {**JOBS, "Dockerfile": image})["stack_app_packages"] == ["git"]


@pytest.mark.parametrize(
    ("name", "counts"),
    [("unit-tests.compose.yml", False), ("e2e/compose.yml", False), ("test_shop/latest.compose.yml", True)],
)
def test_a_deployment_for_tests_is_no_evidence(tmp_path, name, counts):
    compose = "services: {w: {command: celery -A mill worker -Q live}}"
    assert ("live" in text_of(tmp_path, {**SITE, name: compose})) == counts
