"""Small projects, and what `new app` writes and says for one."""

from __future__ import annotations

import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from rabbitry.detect.decisions import decisions
from rabbitry.detect.project import read_project
from rabbitry.detect.summary import summary
from tests.unit.shared.projects.layouts import DJANGO, laid

JOBS = {
    "jobs/__init__.py": "",
    "jobs/base.py": 'from celery import Celery\napp = Celery("jobs")\n',
    "jobs/all.py": "from .base import app\n",
    "requirements.txt": "celery\ngunicorn\n",
}
SITE = {
    **DJANGO,
    "flour/tasks.py": "",
    "mill/wsgi.py": 'import os\nos.environ.setdefault("DJANGO_SETTINGS_MODULE", "mill.settings")\n',
    "requirements.txt": "django\ncelery\ngunicorn\n",
}
WORKER = "celery -A jobs.all worker -Q mail,bulk --pool=threads -c 8"
IMAGE = "FROM python:3.12-slim\nWORKDIR /srv\nCOPY . .\nRUN pip install -r requirements.txt\n"
DATABASE = "postgresql://mill:p%40ss@db1/flour"


def text_of(root, given):
    laid(root, given)
    return "\n".join(decisions(read_project(root), "source", "").values())


def written(root, given):
    return yaml.safe_load(text_of(root, given))


def said(root, given, kind):
    laid(root, given)
    project = read_project(root)
    return [line for one, line in summary(project, "x.yml") if one == kind]


def evaluated(root, given, name, **variables):
    """A variable of the inventory, as Ansible reads and evaluates it."""
    path = root / "inventory.yml"
    path.write_text(text_of(root / "project", given), encoding="utf-8")
    loader = DataLoader()
    value = loader.load_from_file(str(path), trusted_as_template=True)[name]
    return Templar(loader, variables).template(value)


def with_settings(lines, **more):
    return {**SITE, "mill/settings.py": f"import os\n{lines}\nDATABASES |= {{}}\n", **more}
