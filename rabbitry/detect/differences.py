"""Says how a server would run a project's tasks otherwise than its own files do, for the screen of `init`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.phrases import some, some_names
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.open_variables import MOST

from rabbitry.detect import installation, packages, values
from rabbitry.detect.deployment.deployments import Start
from rabbitry.detect.deployment.process import Process, Stage, Stated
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
    r"|tee|ls|cat|celery|watchfiles|watchmedo|exit|wait[-_]for\S*|\[+)( .*)?"
)
# {kind of omission: what it has if it cannot change how a task runs}. A missing compiler fails the build.
HARMLESS = {
    Kind.COMMAND: HOUSEKEEPING,
    Kind.BUILD: HOUSEKEEPING,
    Kind.PACKAGE: re.compile(
        r"(\S+-dev(el)?|build-\w+|gcc|g\+\+|make|pkg-?conf\w*|netcat\S*|bash|ca-certificates"
        r"|uv|poetry\S*|pipenv|wheel|setuptools|:\w+:)([=<>~].*)?"
    ),
    Kind.OPTION: re.compile(r"(-[lnEf]|--(log\w+|hostname|pidfile|(task-)?events|detach|without-\w+))( .*)?"),
}
BACKEND = "CELERY_RESULT_BACKEND"
UNREAD_VARIABLES = re.compile(r"env_file: .*|environmentfile|extends")


def of_variables(
    variables: Sequence[Variable], entries: Sequence[values.Entry], witnesses: values.Witnesses
) -> Iterator[str]:
    """The variables that get another value than the project's, and those that only a package may read."""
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
    if unset := {name for name in unset - read.keys() - witnesses.own.keys() if not OF_TOOLS.fullmatch(name)}:
        yield f"not set, and only a package may read them: {some(sorted(unset), MOST)}"


def of_start(worker: Start | None, image: Process | None, left_out: Sequence[LeftOut]) -> Iterator[str]:
    """What is `left_out` of the worker's start and of its `image`, as far as a task may notice."""
    process = worker.process if worker and worker.process.stage < Stage.MENTION else None
    builds = {command.where for command in image.build} if image else set()
    places = {
        Kind.COMMAND: {command.where for command in process.commands} if process else set(),
        Kind.OPTION: {worker.command.where} if worker else set(),
        Kind.BUILD: builds,
        Kind.PACKAGE: builds,
    }
    for words, *kinds in (
        ("not run", Kind.COMMAND, Kind.BUILD),
        ("not installed", Kind.PACKAGE),
        ("the worker lacks", Kind.OPTION),
    ):
        texts = {
            stated.text: None
            for kind, stated in left_out
            if kind in kinds and stated.where in places[kind] and not HARMLESS[kind].fullmatch(stated.text)
        }
        yield from [f"{words}: {some_names(texts)}"] if texts else []
    if process and process.volumes:
        yield f"no volume at {some(volume.text for volume in process.volumes)}"
    if process and (keys := [key.where for key in process.unread if UNREAD_VARIABLES.fullmatch(key.text)]):
        yield f"no variables from the file that {some(dict.fromkeys(keys))} names"


def of_versions(
    files: SourceFiles,
    listing: PurePosixPath,
    installed: installation.Installation,
    image: Process | None,
    own: Stated | None,
    chosen: Stated | None,
) -> Iterator[str]:
    """How Python and the packages may differ. `own` is the project's Python, and `chosen` that of `init`."""
    base = image.image if image else None
    found = installation.IMAGE.search(base.text) if base else None
    exact = own if own and own.file.name != "pyproject.toml" else None
    had = exact or (Stated(f"3.{found[1]}", base.file, base.line) if base and found else None)
    gets = f"3.{max(int(exact.text[2:]), installation.OLDEST)}" if exact else chosen and chosen.text
    python = f"Python {gets}" if gets else f"a Python of {own.text}" if own else "the server's Python"
    if not had or had.text != gets:
        yield python + (f", where {had.where} has {had.text}" if had else "")
    if not files.has(listing) and not packages.has_build_system(files, listing.parent):
        yield "no packages but Celery's, since no file lists any"
    elif not installed.constraints and (names := packages.unpinned(files, listing)):
        yield f"versions that {listing} leaves open: {some(names)}"
