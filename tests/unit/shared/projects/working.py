"""A project with a virtual environment in which it works, and what `init --env` makes of it."""

from __future__ import annotations

import subprocess
import sys
import sysconfig
from pathlib import Path

import yaml

from tests.unit.shared.projects.user_machine import Machine, servers

APP = 'import os, pathlib, subprocess\nfrom celery import Celery\napp = Celery("tasks")\n'
PYTHON = "{}.{}".format(*sys.version_info)


def project(here: Machine, code: str = "", files: dict[str, str] | None = None, *, venv: bool = True) -> Path:
    """A project in git, whose virtual environment has the packages of the tests."""
    shop = here.project("shop")
    (shop / "web.py").unlink()
    for name, text in {"tasks.py": APP + code, **(files or {})}.items():
        (shop / name).parent.mkdir(parents=True, exist_ok=True)
        (shop / name).write_text(text)
    if venv:
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", shop / ".venv"], check=True)
        (shop / f".venv/lib/python{PYTHON}/site-packages/tests.pth").write_text(sysconfig.get_path("purelib"))
    subprocess.run(["git", "init", "-q", shop], check=True)
    return shop


def needs(here: Machine, shop: Path) -> list[dict]:
    prod = servers(here, shop, "web1")
    return yaml.safe_load(prod.inventory.read_text())["prod"]["vars"].get("stack_app_needs", [])


def screen(capsys) -> str:
    return " ".join("".join(capsys.readouterr()).split())
