"""The warning about variables that the stack sets and a real import replaces."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import import_check

from rabbitry.doctor.application_warnings import of_project
from tests.unit.shared.projects.app_code import HEAD, MAIL
from tests.unit.shared.stack.stack_document import stack

STACK = stack()

LOAD = "import dotenv, os\ndotenv.load_dotenv('.env.dev', override={})\n"


@pytest.mark.parametrize(
    ("code", "file"),
    [
        (LOAD.format(True) + "dotenv.load_dotenv('.env')", ".env.dev"),
        (LOAD.format(False), ""),
        ("import os\nos.environ['SECRET'] = 'public'", "shop.py"),
        ("import os\ndel os.environ['SECRET']", "shop.py"),
        ("import os\nos.environ['PATH'] += ':bin'; os.environ['NEW'] = '1'; os.environ['SAME'] = '1'", ""),
    ],
)
def test_the_warning_names_the_file_and_no_value(tmp_path: Path, code: str, file: str) -> None:
    (tmp_path / "shop.py").write_text(f"{code}\n{HEAD}{MAIL}")
    (tmp_path / ".env.dev").write_bytes(b"export SECRET = public\r\nSAME=1\r\nOTHER=2\r\n")
    (tmp_path / ".env").write_text("SECRET=unused\n")
    (tmp_path / "stack").write_text('SECRET="of-production"\nSAME="1"\n')
    report = import_check("shop", tmp_path, Path(sys.executable), "", str(tmp_path / "stack")).report
    expected = (
        [f"`{file}` overrides variables that the stack sets for `{STACK.app.module}`: `SECRET`"]
        if file
        else []
    )
    assert [fault.message for fault in of_project(STACK, STACK, report["project"])] == expected
    assert "of-production" not in str(report)
