"""A file of commands or variables is interpreted only up to one stated length."""

from __future__ import annotations

from pathlib import PurePosixPath

import pytest

from rabbitry.detect.project import read_project
from rabbitry.dev import dotenv_files
from rabbitry.errors import StackError

WORKER = "celery -A shop worker -Q q"
REASON = "it has more than 2,000 lines or 100,000 characters"


def project(folder, name, text):
    (folder / "shop.py").write_text("import celery\napp = celery.Celery()\n")
    (folder / name).write_text(text)
    return read_project(folder)


@pytest.mark.parametrize(
    ("name", "head", "line"),
    [
        ("Procfile", "", f"w: {WORKER}\n"),
        ("Procfile", f"w: {WORKER}", " --option" * 6),
        ("compose.yaml", "services:\n", f"  w: {{command: {WORKER}}}\n"),
        ("Dockerfile", "FROM python\n", "ENV A=b\n"),
        (".env.example", "", "A=b\n"),
    ],
)
def test_a_longer_file_is_named_and_left_out(tmp_path, name, head, line):
    found = project(tmp_path, name, head + line * 2001)
    assert found.unreadable == {PurePosixPath(name): REASON} and found.modules and not found.workers


def test_lines_that_are_no_commands_do_not_count(tmp_path):
    found = project(tmp_path, "Procfile", "  # a comment\n\n" * 2001 + f"w: {WORKER}\n")
    assert found.workers and not found.unreadable


def test_dev_does_not_run_without_the_variables_of_a_long_file(tmp_path):
    (tmp_path / ".env").write_text("A=b\n" * 2001)
    with pytest.raises(StackError, match=REASON):
        dotenv_files.read(tmp_path / ".env", {})
