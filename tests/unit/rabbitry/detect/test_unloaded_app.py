"""A Django project that never imports its Celery application is named."""

import pytest

from rabbitry.detect.dev_commands import Development
from tests.unit.shared.projects.layouts import laid

SITE = {
    "manage.py": "import django\n",
    "site1/__init__.py": "",
    "site1/celery.py": 'import os\nfrom celery import Celery\nos.environ["DJANGO_SETTINGS_MODULE"] = "s"\n'
    'app = Celery("site1")\napp.autodiscover_tasks()\n',
    "orders/__init__.py": "",
    "orders/tasks.py": "from celery import shared_task\n",
}


@pytest.mark.parametrize(
    ("more", "is_named"),
    [
        ({}, True),
        ({"site1/__init__.py": "# from .celery import app\n"}, True),
        ({"site1/__init__.py": "from .celery import app\n"}, False),
        ({"site1/__init__.py": "from site1.celery import app\n"}, False),
        ({"site1/__init__.py": "from . import celery\n"}, False),
        ({"orders/apps.py": "class Orders:\n    def ready(self):\n        import site1.celery\n"}, False),
        ({"orders/tasks.py": "from site1.celery import app\n"}, False),
    ],
)
def test_only_a_missing_import_is_named(tmp_path, more, is_named):
    laid(tmp_path, SITE | more)
    said = Development.below(tmp_path).unloaded_app()
    assert [line.partition(" does not import")[0] for line in said] == ["site1/__init__.py"] * is_named
