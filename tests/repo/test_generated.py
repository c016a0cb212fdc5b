"""A file that `./inv render` writes whole says so, and git knows it."""

from __future__ import annotations

import subprocess

from tests.support.repository import ROOT, files, text


def test_git_marks_the_files_that_say_they_are_generated():
    names = [
        str(path) for path in files() if (ROOT / path).is_file() and path.suffix in (".md", ".py", ".yml")
    ]
    command = ["git", "check-attr", "--stdin", "linguist-generated"]
    answer = subprocess.run(
        command, cwd=ROOT, input="\n".join(names), text=True, capture_output=True, check=True
    )
    marked = {line.removesuffix(": linguist-generated: set") for line in answer.stdout.splitlines()} & set(
        names
    )
    saying = {name for name in names if "Written by `./inv render`" in "".join(text(name).splitlines()[:3])}
    assert marked and marked == saying
