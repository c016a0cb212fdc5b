"""`invoke COMMAND` is `./inv COMMAND`, with a Python that has nothing but Invoke."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import invoke
import pytest

from rabbitry import spelling
from rabbitry.cli.plain_invoke import for_inv
from tests.support.repository import ROOT


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("secrets app", "secrets app"),
        ("-r /srv/rabbitry -c tasks up -c", "up -c"),
        ("--search-root=/srv -r/srv --list", "--list"),
        ("run -- python -c 1", "run -- python -c 1"),
        ("--complete -- invoke up --", "--complete -- ./inv up --"),
        ("", ""),
    ],
)
def test_the_words_stay_but_for_those_that_find_tasks_py(typed: str, meant: str) -> None:
    assert for_inv(typed.split()) == meant.split()


def test_invoke_alone_starts_inv_with_its_words_folder_and_exit_code(tmp_path: Path) -> None:
    clone, packages = tmp_path / "a clone", tmp_path / "packages"
    shutil.copytree(ROOT / "rabbitry", clone / "rabbitry")
    shutil.copy(ROOT / "tasks.py", clone)
    (clone / "inv").write_text('pwd; printf "[%s]" "$@"; exit 7\n')
    packages.mkdir()
    (clone / "docs").mkdir()
    (packages / "invoke").symlink_to(Path(invoke.__file__).parent)
    (metadata,) = Path(invoke.__file__).parents[1].glob("invoke-*.dist-info")
    (packages / metadata.name).symlink_to(metadata)
    done = subprocess.run(
        [sys.executable, "-S", "-m", "invoke", "explain", "no such thing"],
        cwd=clone / "docs",
        env={"PYTHONPATH": str(packages), "PYTHONSAFEPATH": "1"},
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (7, "")
    assert done.stdout == f"{clone / 'docs'}\n[explain][no such thing]"


def test_only_a_program_that_path_finds_is_a_spelling(tmp_path, monkeypatch):
    for folder in ("bin", "other"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "invoke").touch(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    monkeypatch.delenv("UV_RUN_RECURSION_DEPTH", raising=False)
    programs = [str(tmp_path / name) for name in ("bin/invoke", "other/invoke", "invoke/__main__.py")]
    assert [*map(spelling.of, programs)] == ["invoke", "", ""]
    monkeypatch.setenv("UV_RUN_RECURSION_DEPTH", "1")
    assert spelling.of(programs[0]) == "uv run invoke"
