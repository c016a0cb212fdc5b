"""Which saves restart the processes, and what a syntax error says."""

from __future__ import annotations

import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from rabbitry.dev import file_watcher
from rabbitry.errors import StackError
from tests.support.wait import wait_until


@pytest.mark.parametrize(
    "name", ["tasks.py", "a/b.py", ".env", ".env.local", "conf/x.yaml", "shop/templates/mail/hi.txt"]
)
def test_code_and_settings_count(name: str) -> None:
    assert file_watcher.is_source(name)


@pytest.mark.parametrize(
    "name",
    [
        *(
            "db.sqlite3",
            "shop.log",
            "media/report.html",
            "out.json",
            "tasks.py~",
            ".#tasks.py",
            ".tasks.py.swp",
        ),
        *(".venv/x.py", "venv/lib/python3.13/site-packages/x.py", "a/__pycache__/x.py", ".git/x.py"),
    ],
)
def test_output_and_the_files_of_tools_do_not(name: str) -> None:
    assert not file_watcher.is_source(name)


def test_a_save_is_seen_behind_a_link_and_below_a_hidden_folder(tmp_path: Path) -> None:
    (tmp_path / ".work/shop").mkdir(parents=True)
    (folder := tmp_path / "link").symlink_to(tmp_path / ".work/shop")
    watched = file_watcher.watch(folder)
    assert next(watched) == []
    (folder / "tasks.py").write_text("")
    assert wait_until(lambda: next(watched), 30) == [folder / "tasks.py"]
    watched.close()


def test_the_limit_of_watched_folders_is_named_with_a_way_around_it(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("watchfiles.watch", Mock(side_effect=OSError("OS file watch limit reached")))
    with pytest.raises(StackError, match="watch limit") as refused:
        next(file_watcher.watch(tmp_path))
    assert "WATCHFILES_FORCE_POLLING=1" in refused.value.hint


def test_a_syntax_error_has_file_and_line(tmp_path: Path) -> None:
    (tmp_path / "good.py").write_bytes("\ufeffx = 'ü'\r\n".encode())
    (tmp_path / "bad.py").write_text("x = 1\ny = (\n")
    (tmp_path / "bad.yml").write_text("y = (\n")
    harmless = [tmp_path / name for name in ("good.py", "deleted.py", "bad.yml")]
    assert file_watcher.syntax_errors(sys.executable, tmp_path, harmless) == ""
    said = file_watcher.syntax_errors(sys.executable, tmp_path, [tmp_path / "bad.py"])
    assert 'File "bad.py", line 2' in said and "SyntaxError" in said
