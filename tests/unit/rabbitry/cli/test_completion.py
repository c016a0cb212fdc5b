"""Shells complete commands and options, and a mistyped one is told with the one that was meant."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from rabbitry.cli import completion
from rabbitry.errors import StackError
from tests.support.repository import ROOT

# Calls the script's function as bash does, for the words of a line.
CALL = 'COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _rabbitry "$1" "${@: -1}"; echo ${COMPREPLY[*]}'


def inv(*words: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, str(ROOT / "tasks.py"), *words]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


@pytest.mark.parametrize(("line", "found"), [("st", "status"), ("up --li", "--limit"), ("zz", "")])
def test_bash_completes_a_checkouts_own_commands(line: str, found: str, tmp_path: Path) -> None:
    program = tmp_path / "inv"
    program.write_text(f'#!/bin/sh\nexec {sys.executable} {ROOT}/tasks.py "$@"\n')
    program.chmod(0o755)
    script = f"{completion.script('bash')}\n{CALL}"
    command = ["bash", "-c", script, "bash", "./inv", *line.split()]
    done = subprocess.run(
        command, cwd=tmp_path, env=os.environ, capture_output=True, text=True, timeout=60, check=False
    )
    assert (done.stdout.strip(), done.stderr) == (found, "")


def test_other_shells_are_refused_by_name() -> None:
    assert "complete --command inv" in completion.script("fish")
    assert "compdef _rabbitry rabbitry inv" in completion.script("zsh")
    with pytest.raises(StackError, match="no completion for `tcsh`; known: bash, zsh, fish"):
        completion.script("tcsh")


@pytest.mark.ci
@pytest.mark.parametrize(
    ("words", "said", "hint"),
    [
        (["upp"], "there is no command `upp`", "./inv up"),
        (["frobnicate"], "there is no command `frobnicate`", "./inv --help"),
        (["help", "statsu"], "there is no command `statsu`", "./inv status"),
        (["help", "a zebra"], "`a zebra` is not a command, and no page of the manual has it", "./inv --help"),
        (["start"], "there is no command `start`", "./inv up"),
        (["stop"], "there is no command `stop`", "./inv help down"),
        (["ps"], "there is no command `ps`", "./inv status"),
        (["up", "--limt", "db1"], "there is no option `--limt`", "./inv up --limit db1"),
        (["--env", "x", "up", "--dry-run"], "there is no option `--dry-run`", "./inv up --env x --check"),
        (["topology", "--dry-run"], "there is no option `--dry-run`", "./inv topology --plan"),
        (["deploy", "--dry-run"], "there is no option `--dry-run`", "./inv deploy --help"),
        (["logs", "beat", "--tail=5"], "there is no option `--tail`", "./inv logs beat --lines=5"),
        (["tasks", "--tail", "5"], "there is no option `--tail`", "./inv tasks --help"),
        (
            ["status", "--format", "json", "-e", "x"],
            "there is no option `--format`",
            "./inv status --json -e x",
        ),
        (["backup", "--output", "my b"], "there is no option `--output`", "./inv backup --to 'my b'"),
        (["upp", "#", "a", "remark"], "there is no command `upp`", "./inv up"),
        (["up", "--chek", "#", "or", "--", "x"], "there is no option `--chek`", "./inv up --check"),
        (["logs", "--task", "#", "--tail"], "there is no option `--tail`", "./inv logs --task '#' --lines"),
        (["run", "--ap", "x", "--", "#", "y"], "there is no option `--ap`", "./inv run --app x -- '#' y"),
        (["up", "--limit"], "the option `--limit` has no value", "./inv up --help"),
    ],
)
def test_a_mistyped_word_names_the_nearest(words: list[str], said: str, hint: str) -> None:
    done = inv(*words)
    assert (done.returncode, done.stdout, done.stderr) == (1, "", f"error: {said}\n\nhint: {hint}\n")
