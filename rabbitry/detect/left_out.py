"""Says what the worker's image and its start do, and a server will not, as far as a task may notice."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from itertools import takewhile

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some, some_names

from rabbitry.detect.deployment.process import Command, Process, Stated
from rabbitry.detect.layout import Layout, image_of

# {command that the inventory has or asks about: the options that were taken with it}
Taken = dict[Command, Collection[str]]

INSTALL = re.compile(r"(apt|apt-get|apk|dnf|yum|pip|uv pip) (-\S+ )*(install|add) ")
# Commands that steer a script, wait, or do what the stack does by itself: accounts, folders, packages.
HOUSEKEEPING = re.compile(
    r"(:|echo|env|exec|false|printf|read|set|sleep|trap|true|wait|exit|test|\[+|nc|pg_isready|wait[-_]for\S*"
    r"|apt|apt-get|apk|dnf|yum|pipx?|uv|poetry|pipenv|venv|virtualenv|ch(own|mod|grp)|mkdir|rm|celery"
    r"|(user|group)(add|mod)|add(user|group)|tee|ls|cat|sed|awk|grep|tr|cut|head|tail|find|xargs|touch|cp|mv|ln"
    r"|dos2unix|date|pwd|which|id|python -m venv|python manage.py (migrate|collectstatic))( .*)?"
)
# Programs by which a script waits for a server or runs an installer. They matter if they download a file.
GENERAL = re.compile(r"(curl|wget)( .*)?|(python|sh|bash)( -)?")
FETCHES = re.compile(r" -[a-zA-Z]*[oO] (?!-|/dev/null)|^wget (?!.*(O ?-|--spider|/dev/null))|download\w*\(")
# Packages that only build the image. A missing compiler fails the build, and PostgreSQL's library is
# installed where a driver needs it.
OF_BUILD = re.compile(
    r"\S+-dev(el)?|build-\w+|gcc|g\+\+|make|pkg-?conf\w*|netcat\S*|bash|ca-certificates|curl|wget|libpq5?"
    r"|uv|poetry\S*|pipenv|wheel|setuptools|pip|install|add"
)
# Wrappers of a command that watch it, or give it variables.
AGENT = re.compile("newrelic|ddtrace|opentel|doppler")
# Options of a worker that only concern its name and its output.
OF_OUTPUT = re.compile(r"-[lnEf]|--(log\w+|hostname|pidfile|(task-)?events|detach|without-\w+)")
# Containers whose work the stack does, or for which it asks an address.
REPLACED = re.compile(r"redis|valkey|rabbit|flower|postg|pgvector|mysql|maria")


def rows(layout: Layout, taken: Taken) -> Iterator[str]:
    """A sentence for each kind of thing that is left out."""
    worker, image = layout.worker, image_of(layout)
    known = {(command.where, command.words) for command in taken}
    commands = [*(image.build if image else ()), *(worker.process.commands if worker else ())]
    others = [title(one).text for one in commands if (one.where, one.words) not in known and matters(one)]
    others += filter(AGENT.match, worker.command.wrappers if worker else ())
    if others:
        yield f"not run: {some_names(dict.fromkeys(others))}"
    if not worker:
        return
    lacking = (name for name, _ in worker.command.pairs() if name not in taken.get(worker.command, ()))
    if options := dict.fromkeys(name for name in lacking if not OF_OUTPUT.fullmatch(name)):
        yield f"the worker lacks: {some_names(options)}"
    together = layout.deployments.together(worker.process)
    if unserved := dict.fromkeys(one.name.text for one in together if _is_unserved(one, known)):
        yield f"no service for: {some_names(unserved)}"
    if worker.process.volumes:
        yield f"no volume at {some(volume.text for volume in worker.process.volumes)}"
    if places := dict.fromkeys(key.where for key in worker.process.unread):
        yield f"no variables from the file that {some(places)} names"


def packages(image: Process | None) -> Iterator[str]:
    """The packages that the commands of an `image` install by name."""
    for command in image.build if image else ():
        is_install = INSTALL.match(" ".join([command.program, *command.words[1:], ""]))
        for word in command.words[1:] if is_install else ():
            name = re.split(r"[=<>~\[]", word)[0].lower()
            is_name = re.fullmatch(r"(?=.*[a-z])\w[\w.+-]*(?<!\.txt)", name)
            yield from [name] if is_name and not may_be_secret("", word) else []


def title(command: Command) -> Stated:
    """The first words of a command, up to its first option or secret."""
    words = command.words[1:3]
    shown = takewhile(lambda word: not (re.match("-(?!m$)", word) or may_be_secret("", word)), words)
    return command.stating(" ".join([command.program, *shown]))


def matters(command: Command) -> bool:
    """Whether a task may notice that a command is not run."""
    text, line = title(command).text, " ".join([command.program, *command.words[1:], ""])
    return not HOUSEKEEPING.fullmatch(text) and bool(not GENERAL.fullmatch(text) or FETCHES.search(line))


def _is_unserved(process: Process, known: Collection[tuple[str, tuple[str, ...]]]) -> bool:
    """Whether nothing on a server does the work of a process; `known` are the commands that run."""
    words = [
        process.name.text,
        process.image.text if process.image else "",
        *(one.program for one in process.commands),
    ]
    is_celery = any(one.program == "celery" or (one.where, one.words) in known for one in process.commands)
    return bool(process.name.text) and not is_celery and not REPLACED.search(" ".join(words))
