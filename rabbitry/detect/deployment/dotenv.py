"""Reads files of environment variables, such as `.env.example`."""

from __future__ import annotations

import io
import logging
import re
from pathlib import PurePosixPath

from dotenv import dotenv_values

from rabbitry.detect.deployment.process import Stage, Stated, stage_of
from rabbitry.detect.parsing.source_files import SourceFiles

EXAMPLE = re.compile(r"(?<![a-z])(example|sample|template|tmpl|tpl|dist|defaults?)(?![a-z])", re.I)
ENVIRONMENT = re.compile(r"(?<![a-z])(dot)?envs?(?![a-z])", re.I)
# The path of a file of variables, such as `.env`, `.flaskenv`, `.env.local` or `prod.env`.
NAME = re.compile(r"\.(flask)?env$|(^|/)\.env[.-][^/]+$")
CODE = {".py", ".js", ".ts", ".json", ".md", ".yml", ".yaml", ".html"}


def read(files: SourceFiles, name: PurePosixPath) -> dict[str, Stated]:
    """The variables of a file; none if the project lacks it."""
    # It would print each line without a variable.
    logging.getLogger("dotenv").setLevel(logging.ERROR)
    text = files.instructions(name)
    lines = {
        line.partition("=")[0].removeprefix("export ").strip(): at
        for at, line in enumerate(text.split("\n"), 1)
    }
    values = dotenv_values(stream=io.StringIO(text), interpolate=False)
    return {
        key: Stated(value or "", name, lines.get(key, 0), is_private=True) for key, value in values.items()
    }


def examples(files: SourceFiles, folder: PurePosixPath) -> dict[str, Stated]:
    """The variables of all example files; those for production win, then those nearest to a folder."""
    names = [name for name in files.names if EXAMPLE.search(name.name) and name.suffix not in CODE]
    names = [name for name in names if ENVIRONMENT.search(f"{name.parent.name}/{name.name}")]

    def rank(name: PurePosixPath) -> tuple[bool, Stage, int, PurePosixPath]:
        is_elsewhere = name.parent not in (folder, *folder.parents) and not name.is_relative_to(folder)
        return is_elsewhere, stage_of(EXAMPLE.sub("", str(name))), len(name.parts), name

    return {key: value for name in sorted(names, key=rank)[::-1] for key, value in read(files, name).items()}
