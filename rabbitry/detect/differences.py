"""Says how a server would run a project's tasks otherwise than its own files do, for the screen of `init`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some, some_names
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.open_variables import MOST
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import whole_project

from rabbitry.detect import installation, packages, values
from rabbitry.detect.deployment.deployments import Start
from rabbitry.detect.deployment.process import Command, Process, Stage, Stated, stage_of
from rabbitry.detect.environment import Variable
from rabbitry.detect.left_out import Kind, LeftOut
from rabbitry.detect.parsing.source_files import SourceFiles

# Variables that only steer a build, a container or the output.
OF_TOOLS = re.compile(
    r"(PIP|UV|POETRY|COMPOSE|DOCKER|DEBIAN|NODE|NPM)_\w+|VIRTUAL_ENV|C_FORCE_ROOT|USER|[UG]ID"
    r"|PYTHON(UNBUFFERED|DONTWRITEBYTECODE|FAULTHANDLER)"
)
# Commands that wait, or do what the stack does by itself: accounts, folders, permissions, packages.
HOUSEKEEPING = re.compile(
    r"(apt|apt-get|apk|dnf|yum|pipx?|uv|poetry|pipenv|python -m (pip|venv)|virtualenv|ch(own|mod|grp)"
    r"|mkdir|rm|(user|group)(add|mod)|add(user|group)|test|nc|pg_isready|dockerize|gosu|tini|dumb-init"
    r"|celery|watchfiles|watchmedo|exit|wait[-_]for\S*|\[+"
    # Tools of the shell for texts and files.
    r"|tee|ls|cat|sed|awk|grep|tr|cut|head|tail|find|xargs|touch|cp|mv|ln|dos2unix|date|pwd|which|id)( .*)?"
)
# Programs that a script uses to wait for a server, or to fetch and run an installer. They matter if they
# leave a file or download something.
GENERAL = re.compile(r"(curl|wget|python|sh|bash)( .*)?")
FETCHES = re.compile(
    r" (-[a-zA-Z]*[oO]|--output\S*) (?!-|/dev/null)|^wget (?!.*(O ?-|--spider|/dev/null))|download\w*\("
)
# Variables that configure a server's container; the stack has its own servers.
OF_SERVERS = ("POSTGRES", "MYSQL", "MARIADB", "RABBITMQ", "REDIS", "FLOWER", "CELERY_FLOWER")
# {kind of omission: what it has if it cannot change how a task runs}. A missing compiler fails the build,
# and PostgreSQL's library is installed where a driver needs it.
HARMLESS = {
    Kind.COMMAND: HOUSEKEEPING,
    Kind.BUILD: HOUSEKEEPING,
    Kind.PACKAGE: re.compile(
        r"(\S+-dev(el)?|build-\w+|gcc|g\+\+|make|pkg-?conf\w*|netcat\S*|bash|ca-certificates"
        r"|libpq5?|uv|poetry\S*|pipenv|wheel|setuptools|:\w+:)([=<>~].*)?"
    ),
    Kind.OPTION: re.compile(r"(-[lnEf]|--(log\w+|hostname|pidfile|(task-)?events|detach|without-\w+))( .*)?"),
}
IMAGE_TOOLS = ("curl", "wget")
BACKEND = "CELERY_RESULT_BACKEND"
# Python files for the tools around a project.
NO_CODE = re.compile(
    r"(^|/)((docs?|scripts?|tools?|benchmarks?)/|(setup|conftest|noxfile|fabfile|\w+_build)\.py)"
)
UNREAD_VARIABLES = re.compile(r"env_file: .*|environmentfile|extends")


def of_variables(
    variables: Sequence[Variable],
    entries: Sequence[values.Entry],
    witnesses: values.Witnesses,
    services: Iterable[str],
) -> Iterator[str]:
    """The variables that get another value than the project's, and those that only a package may read.

    `services` are the names of the project's processes and containers.
    """
    read = {variable.name: variable.default for variable in variables}
    had = {**read, **{name: one.text for name, one in witnesses.before.items()}, **witnesses.own}
    found = (entry for entry in entries if entry.kind == values.Kind.FOUND)
    replaced = [entry.name for entry in found if had.get(entry.name, entry.value.text) != entry.value.text]
    if replaced := [*(["SECRET_KEY"] if witnesses.django and "SECRET_KEY" in read else []), *replaced]:
        yield f"new values for {some(replaced, MOST)}"
    if (backend := witnesses.before.get(BACKEND)) and not re.match(r"redis|\$|$", backend.text):
        yield f"results go where stack_app_results says, and not to {BACKEND} of {backend.where}"
    known = witnesses.own.keys() | {entry.name for entry in entries if entry.is_live}
    if names := [name for name, text in witnesses.own.items() if {*re.findall(r"\$\{(\w+)", text)} - known]:
        yield f"no variables of your shell inside of {some(names, MOST)}"
    unset = {entry.name for entry in entries if entry.kind == values.Kind.LEFT_OUT} & witnesses.before.keys()
    others = {*OF_SERVERS, *(name.upper() for name in services)} - {"CELERY"}
    if unset := {
        name for name in unset - read.keys() - witnesses.own.keys() if _is_for_package(name, others)
    }:
        yield f"not set, though a package may read them: {some(sorted(unset), MOST)}"


def _is_for_package(name: str, containers: Iterable[str]) -> bool:
    """Whether a package may read a variable. It reads none that is named after one of the `containers`, and
    none in lower case except a proxy's.
    """
    if OF_TOOLS.fullmatch(name) or name.startswith(tuple(f"{container}_" for container in containers)):
        return False
    return name.endswith("_proxy") or (name.isupper() and not values.DEBUG.fullmatch(name))


def of_start(
    files: SourceFiles, worker: Start | None, image: Process | None, left_out: Sequence[LeftOut]
) -> Iterator[str]:
    """What is `left_out` of the worker's start and of its `image`, as far as a task may notice."""
    process = worker.process if worker and worker.process.stage < Stage.MENTION else None
    builds = {command.where for command in image.build} if image else set()
    places = {
        Kind.COMMAND: {command.where for command in process.commands} if process else set(),
        Kind.OPTION: {worker.command.where} if worker else set(),
        Kind.BUILD: builds,
        Kind.PACKAGE: builds,
    }
    commands = [*(image.build if image else ()), *(process.commands if process else ())]
    for words, *kinds in (
        ("not run", Kind.COMMAND, Kind.BUILD),
        ("not installed", Kind.PACKAGE),
        ("the worker lacks", Kind.OPTION),
    ):
        texts = {
            stated.text: None
            for kind, stated in left_out
            if kind in kinds and stated.where in places[kind] and _matters(files, kind, stated, commands)
        }
        yield from [f"{words}: {some_names(texts)}"] if texts else []
    if process and process.volumes:
        yield f"no volume at {some(volume.text for volume in process.volumes)}"
    if process and (keys := [key.where for key in process.unread if UNREAD_VARIABLES.fullmatch(key.text)]):
        yield f"no variables from the file that {some(dict.fromkeys(keys))} names"


def _matters(files: SourceFiles, kind: Kind, stated: Stated, commands: Sequence[Command]) -> bool:
    """Whether a task may notice that something is left out. `commands` build and start the worker."""
    if HARMLESS[kind].fullmatch(stated.text):
        return False
    if kind == Kind.PACKAGE:
        # The image has it for its own commands, unless the code names it too.
        is_tool = stated.text in {*IMAGE_TOOLS, *(command.program for command in commands)}
        named = re.compile(rf"""["']{re.escape(stated.text)}["' ]""".encode())
        return not is_tool or any(named.search(files.text(name)) for name in files.python())
    if kind == Kind.OPTION or not GENERAL.fullmatch(stated.text):
        return True
    program, _, arguments = stated.text.partition(" ")
    own = (one for one in commands if (one.where, one.program) == (stated.where, program))
    runs_file = program not in ("curl", "wget") and arguments not in ("", "-")
    return runs_file or any(FETCHES.search(" ".join([program, *one.words[1:], ""])) for one in own)


def of_python(
    image: Process | None, own: Stated | None, chosen: Stated | None, works: Stated | None
) -> Iterator[str]:
    """How Python may differ. `own` is that of the project's files, `chosen` that of `init`, and `works` the
    one in which the application was imported.
    """
    base = image.image if image else None
    found = installation.IMAGE.search(base.text) if base else None
    exact = own if own and own.file.name != "pyproject.toml" else None
    had = works or exact or (Stated(f"3.{found[1]}", base.file, base.line) if base and found else None)
    gets = f"3.{max(int(exact.text[2:]), installation.OLDEST)}" if exact else chosen and chosen.text
    python = f"Python {gets}" if gets else f"a Python of {own.text}" if own else "the server's Python"
    if had and had.text != gets:
        is_possible = works and int(works.text[2:]) >= installation.OLDEST
        remedy = f'; for that one, write `stack_app_python: "{had.text}"`' if is_possible else ""
        yield f"{python}, where {had.where} has {had.text}{remedy}"
    elif not had and not own:
        yield f"{python}, since no file names a version"


def of_versions(
    files: SourceFiles, listing: PurePosixPath, installed: installation.Installation
) -> Iterator[str]:
    """How the packages may differ."""
    if not files.has(listing) and not packages.has_build_system(files, listing.parent):
        yield "no packages but Celery's, since no file lists any"
    elif not installed.constraints and (names := packages.unpinned(files, listing)):
        yield f"versions that {listing} leaves open: {some(names)}"


def of_source(files: SourceFiles, source: PurePosixPath) -> Iterator[str]:
    """The project's code that lies outside of the folder `source`, and so is not deployed."""
    outside = [
        name for name in files.python() if not name.is_relative_to(source) and not NO_CODE.search(str(name))
    ]
    tops = {
        next(path for path in (*name.parents[::-1], name) if not source.is_relative_to(path))
        for name in outside
        if stage_of(name) != Stage.DEVELOPMENT
    }
    if tops:
        what = (
            f"the code in {some(sorted(map(str, tops)))} is not deployed, since it lies outside of the source"
        )
        yield f"{what} `{source}`; if a server needs it, {whole_project(str(source))}"
