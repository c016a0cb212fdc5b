"""What `dev` says of a process that has ended, and what `call` sees of a `dev` that starts."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from rabbitry.dev import causes
from rabbitry.dev_shared import dev_lock, dev_state
from rabbitry.doctor.entries import entries
from rabbitry.stack.environment import Environment

VENV = Path("/home/ann/my shop/.venv")


@pytest.mark.parametrize(
    ("module", "package"), [("packaging", "'celery[redis]' packaging"), ("yaml", "pyyaml")]
)
def test_a_missing_package_is_installed_into_the_projects_environment(module: str, package: str) -> None:
    cause = causes.known_cause([f"ModuleNotFoundError: No module named '{module}'"], VENV)
    assert cause.hint.endswith(f"uv pip install --python '{VENV}/bin/python' {package}")


@pytest.mark.parametrize("line", ["ZeroDivisionError: division by zero", "No module named 'prices'"])
def test_an_error_of_the_project_gets_no_guess(line: str) -> None:
    assert causes.known_cause([line], VENV) is None


def test_no_hint_needs_a_server() -> None:
    hints = "\n".join(causes.hint_for(entry, VENV) for entry in entries().values())
    assert not re.findall(r"/opt/(?:app|rabbitry)/|sudo |\./inv (?:up|deploy|fix|restart|logs|run)\b", hints)


def test_a_dev_that_has_no_process_yet_is_preparing(tmp_path: Path) -> None:
    environment = Environment("local", tmp_path / "local.yml", tmp_path)
    environment.state.mkdir(parents=True)
    with dev_state.preparing(environment, "shop"):
        assert dev_state.read(environment, "shop").phase == "preparing"
        with dev_lock.held(environment, "shop"):
            assert dev_state.read(environment, "shop").phase == "preparing"
    assert dev_state.read(environment, "shop") is None
