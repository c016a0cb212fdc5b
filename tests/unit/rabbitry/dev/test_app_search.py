"""Celery's own search finds the application that reading has missed."""

import sys
from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.dev import app_search, first_worker
from tests.unit.shared.projects.under_dev import project

HIDDEN = 'import os, celery as c\njobs = getattr(c, "Celery")("mill")\n'


def tried(folder, files):
    own = project(folder, {"mill/__init__.py": "", **files})
    own = replace(own, place=replace(own.place, venv=Path(sys.prefix)))
    return {one.module: app_search.failure(replace(own, project=one)) for one in own.project.candidates()}


@pytest.mark.parametrize(
    ("files", "module"),
    [
        ({"mill/celery.py": HIDDEN}, "mill.celery"),
        ({"tasks.py": "from celery import current_app as celery\n@celery.task\ndef add(): ..."}, "tasks"),
        ({"src/oven/__init__.py": HIDDEN}, "oven"),
        ({"tasks.py": f'{HIDDEN}os.environ["CELERY_BROKER_URL"]'}, "tasks"),
    ],
)
def test_it_is_found_and_no_script_is_run(tmp_path, files, module):
    assert tried(tmp_path, {**files, "send.py": HIDDEN, "worker.py": "import pika"}) == {module: ""}


def test_each_failure_has_its_reason(tmp_path):
    files = {"mill/celery.py": "import tea", "app.py": "import celery\napp = 1"}
    assert tried(tmp_path, {**files, "tasks.py": "from celery import current_app"}) == {
        "mill.celery": "ModuleNotFoundError: No module named 'tea'",
        **dict.fromkeys(("app", "tasks"), "it has no Celery application"),
    }


def test_what_was_found_outlasts_a_save(tmp_path):
    (found,) = project(tmp_path, {"tasks.py": HIDDEN}).project.candidates()
    later = found.after([tmp_path / "shop/tasks.py"])
    assert later.module == "tasks" and not [*later.candidates()]


def test_a_failed_import_names_the_projects_own_line():
    files = ("/shop/a.py", "/shop/b.py", "/shop/.venv/site-packages/c.py", "/usr/d.py")
    output = [f'  File "{file}", line 7, in <module>' for file in files]
    assert first_worker.edit_command(output, Path("/shop")).startswith("$EDITOR +7 /shop/b.py ")
