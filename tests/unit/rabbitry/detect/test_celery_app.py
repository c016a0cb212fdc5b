"""Which Celery application a project has, by its files alone."""

from __future__ import annotations

from pathlib import Path

import pytest

from rabbitry.detect import celery_app
from tests.unit.shared.projects.layouts import DJANGO, FLASK, SETTINGS_BY_PLACE, laid, moved

MADE = 'from celery import Celery\napp = Celery("shop")\n'


def modules(root: Path, given: dict[str, str]) -> list[str]:
    files = laid(root, given)
    return [app.module(files) for app in celery_app.find(files)]


@pytest.mark.parametrize(
    ("given", "found"),
    [
        (DJANGO, "mill"),
        ({**DJANGO, "mill/__init__.py": ""}, "mill.celery"),
        (moved(DJANGO, "src"), "mill"),
        (SETTINGS_BY_PLACE, "config.celery_app"),
        (FLASK, "make_celery:celery_app"),
        ({"tasks.py": MADE}, "tasks"),
        ({"tasks.py": "import celery as c\nqueue: c.Celery = c.Celery()\n"}, "tasks:queue"),
        ({"tasks.py": "from celery import Celery\nclass Own(Celery): ...\napp = Own()\n"}, "tasks"),
        ({"tasks.py": "from celery import Celery, Task\napp = Celery[Task]('shop')\n"}, "tasks"),
        ({"tasks.py": "from celery import Celery\nclass Own(Celery[int]): ...\napp = Own()\n"}, "tasks"),
        ({"shop/__init__.py": MADE}, "shop"),
        # A package without __init__.py, by what it imports.
        ({"shop/main.py": f"from shop.tasks import add\n{MADE}", "shop/tasks.py": ""}, "shop.main"),
        # An old form of Flask's documentation: a function makes it, a module calls that.
        (
            {
                "shop/factory.py": "from celery import Celery\ndef make(_):\n    c = Celery()\n    return c",
                "shop/web.py": "from shop.factory import make\n# celery\ncelery = make(None)\n",
            },
            "shop.web:celery",
        ),
        # It is complete only beside the web application.
        (
            {
                "shop/__init__.py": "from celery import Celery\ncelery = Celery()\ndef create_app(): ...\n",
                "worker.py": "from shop import celery, create_app\ncreate_app().app_context().push()\n",
            },
            "worker:celery",
        ),
    ],
)
def test_it_is_named_as_celery_takes_it(tmp_path: Path, given: dict[str, str], found: str) -> None:
    assert modules(tmp_path, given)[0] == found


@pytest.mark.parametrize(
    "text",
    [
        "from celery import shared_task\n",
        "from celery import Celery\ndef make():\n    app = Celery()\n",
        "from celery import Celery\nclass Shop:\n    app = Celery()\n",
        'from celery import Celery\nif __name__ == "__main__":\n    app = Celery()\n',
        "app = Celery(  # not closed\n",
    ],
)
def test_what_is_no_application_at_the_top_of_a_module_is_none(tmp_path: Path, text: str) -> None:
    assert modules(tmp_path, {"shop.py": text}) == []


def test_the_projects_own_comes_before_examples_and_tests_are_not_looked_at(tmp_path: Path) -> None:
    given = {"examples/celery.py": MADE, "tests/celery.py": MADE, "shop/core/jobs.py": MADE}
    assert modules(tmp_path, given) == ["jobs", "celery"]


def test_nothing_of_the_project_is_run(tmp_path: Path) -> None:
    given = {"shop.py": f"{MADE}open({str(tmp_path / 'ran')!r}, 'w')\n", "sitecustomize.py": "1/0\n"}
    assert modules(tmp_path, given) == ["shop"]
    assert not (tmp_path / "ran").exists()
