"""Reads Procfiles."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from rabbitry.detect.deployment.process import Place, Process, Stated, stage_of
from rabbitry.detect.deployment.shell import Shell
from rabbitry.detect.parsing.source_files import SourceFiles


def processes(files: SourceFiles) -> Iterator[Process]:
    """The lines of all Procfiles."""
    for file in names(files):
        for name, text in lines_of(files, file):
            commands = Shell(files, file, Place.at(file.parent), line=name.line).read(text)
            release = text if name.text == "release" else ""
            yield Process(name, file, stage_of(file), commands, release=release)


def names(files: SourceFiles) -> list[PurePosixPath]:
    return sorted(name for name in files.names if name.name.lower().partition(".")[0] == "procfile")


def lines_of(files: SourceFiles, file: PurePosixPath) -> list[tuple[Stated, str]]:
    """(name, command line) for each process of a Procfile."""
    lines = []
    for number, line in enumerate(files.instructions(file).split("\n"), 1):
        if found := re.match(r"\s*([\w-]+)\s*:(.+)", line):
            lines.append((Stated(found[1], file, number), found[2].strip()))
        elif re.match(r"\s*[^\s#]", line):
            files.unreadable.setdefault(file, f"line {number} is not like `worker: celery -A shop worker`")
    return lines
