"""Lists what a project's deployment files say and the inventory does not have, with file and line."""

from __future__ import annotations

import enum
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import takewhile

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret

from rabbitry.detect.deployment.process import Command, Process, Stage, Stated
from rabbitry.detect.django import VARIABLE
from rabbitry.detect.stack_values import GIVEN, GIVEN_TO_DJANGO
from rabbitry.detect.values import Entry

# What only steers a shell script, or prints.
BUILTINS = {":", "echo", "env", "exec", "false", "printf", "read", "set", "sleep", "trap", "true", "wait"}
INSTALL = re.compile(r"(apt|apt-get|apk|dnf|yum|pip|uv pip) (-\S+ )*(install|add) |uv sync|poetry install")
# The options of an installation that are taken, or only spare a question.
INSTALL_OPTIONS = ("-r", "--requirement", "-y", "--group", "--with", "--only", "--extra", "--extras", "-E")
CONSTRAINING = ("-c", "--constraint")


class Kind(enum.Enum):
    """The kinds of things in deployment files that the inventory omits; the values are output labels."""

    PROCESS = "processes (those of your own go into stack_programs)"
    COMMAND = "commands"
    BUILD = "build commands (needed ones go into stack_app_build_commands)"
    PACKAGE = "packages (needed ones go into stack_app_packages, or the requirements)"
    OPTION = "options"
    VARIABLE = "variables (needed ones go into stack_app_environment)"
    REPLACED = "variables that get another value"
    VOLUME = "volumes (needed ones go into stack_app_writable or stack_app_directories)"
    KEY = "keys"


LeftOut = tuple[Kind, Stated]
# {command that the inventory has or asks about: the options that were taken with it}
Taken = dict[Command, Collection[str]]


def of_processes(
    processes: Iterable[Process], taken: Taken, image: Process | None, installed: Collection[str]
) -> Iterator[LeftOut]:
    """(kind, item) for each process, command, option, package, volume or key that the inventory omits.
    `taken` has the commands and options that it uses, `installed` the packages that it installs, and `image`
    is the process whose container image has the project's packages.
    """
    # Several processes may run the same line of a script.
    known = {(command.where, command.words) for command in taken}
    for process in processes:
        used = [command for command in process.commands if command in taken]
        if used or (not process.name.text and process.stage < Stage.MENTION):
            rest = (command for command in process.commands if (command.where, command.words) not in known)
            yield from _commands(Kind.COMMAND, rest)
        elif process.name.text:
            yield Kind.PROCESS, process.name
        for command in used:
            yield from _options(command, taken[command])
        if used or process is image:
            yield from _of_build((command for command in process.build if command not in taken), installed)
            yield from ((Kind.VOLUME, volume) for volume in process.volumes)
            yield from ((Kind.KEY, key) for key in process.unread)


def of_variables(
    taken: Taken, examples: Mapping[str, Stated], entries: Sequence[Entry], settings: Iterable[str]
) -> Iterator[LeftOut]:
    """(kind, name) for each environment variable of the commands `taken` or of the example `.env` files that
    the inventory's `entries` omit or change. `settings` names the Django settings modules in use.
    """
    live = {(entry.name, entry.value.text) for entry in entries if entry.is_live}
    live |= {(VARIABLE, module) for module in settings}
    with_value = {*GIVEN, *GIVEN_TO_DJANGO, *(name for name, _ in live)}
    environments = (*(command.environment for command in taken), examples)
    for name, stated in dict.fromkeys(pair for variables in environments for pair in variables.items()):
        if (name, stated.text) not in live:
            yield Kind.REPLACED if name in with_value else Kind.VARIABLE, replace(stated, text=name)


def _of_build(commands: Iterable[Command], installed: Collection[str]) -> Iterator[LeftOut]:
    """(kind, item) for an image's build commands, options and packages that the inventory omits."""
    for command in commands:
        if not command.is_certain or not INSTALL.match(" ".join([command.program, *command.words[1:], ""])):
            yield from _commands(Kind.BUILD, [command])
            continue
        yield from _options(command, (*INSTALL_OPTIONS, *CONSTRAINING), with_values=False)
        for word in command.words[1:]:
            name = re.split(r"[=<>~\[]", word)[0].rpartition("/")[2].lower()
            is_option = word[0] == "-" or "::" in name or not re.search("[a-z]", name)  # or its value
            if not is_option and name not in ("pip", "install", "add", "sync", *installed):
                yield Kind.PACKAGE, command.stating("***" if may_be_secret("", word) else word)


def title(command: Command) -> Stated:
    """The first words of a command, up to its first option or secret."""
    words = takewhile(
        lambda word: not (re.match("-(?!m$)", word) or may_be_secret("", word)), command.words[1:3]
    )
    return command.stating(" ".join([command.program, *words]))


def _commands(kind: Kind, commands: Iterable[Command]) -> Iterator[LeftOut]:
    return ((kind, title(command)) for command in commands if command.program not in BUILTINS)


def _options(command: Command, taken: Collection[str], *, with_values: bool = True) -> Iterator[LeftOut]:
    yield from ((Kind.COMMAND, command.stating(name)) for name in command.wrappers if name not in BUILTINS)
    for option, value in command.pairs():
        # `celery multi` has the node after a colon.
        if option.partition(":")[0] not in taken:
            is_shown = with_values and not may_be_secret(option, value)
            yield Kind.OPTION, command.stating(f"{option} {value if is_shown else ''}".strip())
