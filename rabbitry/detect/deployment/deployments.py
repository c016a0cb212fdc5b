"""Collects the processes of all deployment files, the most reliable first."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from rabbitry.detect.deployment import compose, dockerfile, procfile
from rabbitry.detect.deployment.process import Command, Process, Stage
from rabbitry.detect.parsing.source_files import SourceFiles

# Within a stage, the files of an earlier reader are preferred.
READERS = (procfile.processes, compose.processes, dockerfile.processes)
# A folder for tests, or such a word in the name of a file.
FOR_TESTS = re.compile(r"(^|/)e2e/|(?<![a-z])((unit|py|run)?test(s|ing)?|e2e)(?![a-z])[^/]*$", re.I)


@dataclass(frozen=True)
class Start:
    """A command, and the process that runs it."""

    process: Process
    command: Command


@dataclass(frozen=True)
class Deployments:
    """All processes that a project's files describe, those for production first."""

    processes: Sequence[Process]

    @classmethod
    def of(cls, files: SourceFiles) -> Deployments:
        """Read all deployment files of a project, except those for its tests."""
        meant = frozenset(name for name in files.names if not FOR_TESTS.search(str(name)))
        found = [process for reader in READERS for process in reader(replace(files, names=meant))]
        developing = {process.deployment for process in found if _develops(process)}
        for at, process in enumerate(found):
            if process.stage == Stage.ANY and process.deployment in developing:
                found[at] = replace(process, stage=Stage.DEVELOPMENT)
        return cls(sorted(found, key=lambda process: process.stage))

    def starts(self, wanted: Callable[[Command], object]) -> Iterator[Start]:
        """A Start (process and command) for each command of any process for which `wanted` returns true."""
        return (
            Start(process, command)
            for process in self.processes
            for command in process.commands
            if wanted(command)
        )

    def together(self, *processes: Process) -> list[Process]:
        """These processes, and those that run together with one of them."""
        groups = {(process.deployment, process.stage) for process in processes}
        return [process for process in self.processes if (process.deployment, process.stage) in groups]


def _develops(process: Process) -> bool:
    """Whether a process shows that its deployment is for development."""
    words = {word for command in process.commands if command.is_certain for word in command.words}
    return process.stage == Stage.ANY and bool(words & {"runserver", "runserver_plus", "--reload"})
