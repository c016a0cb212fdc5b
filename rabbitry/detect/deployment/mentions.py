"""Finds start commands in files that are no deployment: scripts, Makefiles, task runners and READMEs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import PurePosixPath

from rabbitry.detect.deployment import shell_words
from rabbitry.detect.deployment.process import Place, Process, Stage, Stated, stage_of
from rabbitry.detect.deployment.shell import KNOWN, PRIVATE, SERVERS, Shell
from rabbitry.detect.parsing.source_files import SourceFiles

STARTS = re.compile(rf"\b(celery|runserver|flask|fastapi|{'|'.join(SERVERS)})\b")
# Files with commands among other text, the most reliable first.
OTHERS = re.compile(
    r"(fly\.toml|render\.ya?ml|railway\.\w+|heroku\.yml)|(pyproject\.toml|makefile|justfile|taskfile\.ya?ml)"
    r"|(readme(?:\.\w+)?)",
    re.I,
)
# A command there that is not in backticks: the value of a key, or a line, also behind a prompt.
COMMAND = re.compile(r"""^[\w. -]*= *["'](.+)["']$|^\s*(?:- |\w+: |(?:\(\w+\))? *[$>@])?(.+)""")
# The keys by which Fly and Render declare the step before each release.
RELEASE = re.compile(r"""\s*(?:release_command|preDeployCommand)\s*[=:]\s*(["']?)(.+)\1\s*""")
# Scripts that lie deeper in the project are about something else.
DEEPEST = 5


def processes(files: SourceFiles) -> Iterator[Process]:
    """A process for each script, and for each command in other files, that may start a server or a worker."""
    names = sorted(files.names, key=lambda name: (stage_of(name), len(name.parts), name))
    for file in (name for name in names if _is_script(name)):
        if STARTS.search(files.decoded(file)):
            commands = Shell(files, file, Place.at(file.parent)).read(files.instructions(file))
            yield Process(Stated("", file), file.parent, Stage.MENTION, commands)
    counted = f"{STARTS.pattern}|^{RELEASE.pattern}"
    others = [(kind.lastindex, name) for name in names if (kind := OTHERS.fullmatch(name.name))]
    for _, file in sorted((pair for pair in others if len(pair[1].parts) < 3), key=lambda pair: pair[0] or 0):
        for number, line in shell_words.joined_lines(files.instructions(file, counted)):
            shell = Shell(files, file, Place.at(file.parent), line=number)
            if file.suffix != ".md" and (release := RELEASE.fullmatch(line)):
                name = Stated("release", file, number)
                yield Process(name, file, stage_of(file), shell.read(release[2]), release=release[2])
            elif STARTS.search(line):
                for text in re.findall(r"`([^`]+)`", line) or map("".join, COMMAND.findall(line)):
                    # Most of the other lines are sentences.
                    found = replace(shell, found=[], variables={}).read(text)
                    commands = [command for command in found if KNOWN.fullmatch(command.program)]
                    yield Process(Stated("", file), file, Stage.MENTION, commands)


def _is_script(name: PurePosixPath) -> bool:
    is_start = not name.suffix and re.match(r"start|run|entrypoint|worker|beat", name.name)
    return (
        len(name.parts) <= DEEPEST
        and not PRIVATE.search(name.name)
        and bool(name.suffix == ".sh" or is_start)
    )
