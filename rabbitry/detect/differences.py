"""Says how a server would run a project's tasks otherwise than its own files do, for the screen of `init`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.open_variables import MOST

from rabbitry.detect import installation, packages, values
from rabbitry.detect.deployment.process import Process, Stated
from rabbitry.detect.environment import Variable
from rabbitry.detect.parsing.source_files import SourceFiles

# Variables that only steer a build, the output, or the container of a server, of which the stack has its own.
OF_OTHERS = re.compile(
    r"(PIP|UV|POETRY|COMPOSE|DOCKER|DEBIAN|NODE|NPM|POSTGRES|MYSQL|MARIADB|RABBITMQ|REDIS|(CELERY_)?FLOWER)_\w+"
    r"|VIRTUAL_ENV|C_FORCE_ROOT|USER|[UG]ID|PYTHON(UNBUFFERED|DONTWRITEBYTECODE|FAULTHANDLER)"
    r"|\w*DEBUG|[a-z]\w*(?<!_proxy)"
)
BACKEND = "CELERY_RESULT_BACKEND"


def of_variables(
    variables: Mapping[str, Variable], entries: Sequence[values.Entry], witnesses: values.Witnesses
) -> Iterator[str]:
    """The variables that get another value than the project's, and those that only a package may read."""
    read = {name: variable.default for name, variable in variables.items()}
    had = read | {name: one.text for name, one in {**witnesses.before, **witnesses.own}.items()}
    found = (entry for entry in entries if entry.kind == values.Kind.FOUND)
    replaced = [entry.name for entry in found if had.get(entry.name, entry.value.text) != entry.value.text]
    if replaced := [*(["SECRET_KEY"] if witnesses.django and "SECRET_KEY" in read else []), *replaced]:
        yield f"new values for {some(replaced, MOST)}"
    if (backend := witnesses.before.get(BACKEND)) and not re.match(r"redis|\$|$", backend.text):
        yield f"results go where stack_app_results says, and not to {BACKEND} of {backend.where}"
    known = witnesses.own.keys() | {entry.name for entry in entries if entry.is_live}
    if names := [
        name for name, one in witnesses.own.items() if {*re.findall(r"\$\{(\w+)", one.text)} - known
    ]:
        yield f"no variables of your shell inside of {some(names, MOST)}"
    unset = {entry.name for entry in entries if entry.kind == values.Kind.LEFT_OUT} & witnesses.before.keys()
    containers = tuple(f"{name.upper()}_" for name in witnesses.hosts - {"celery"})
    unread = sorted(unset - read.keys() - witnesses.own.keys())
    if names := [name for name in unread if not (OF_OTHERS.fullmatch(name) or name.startswith(containers))]:
        yield f"not set, though a package may read them: {some(names, MOST)}"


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


def of_versions(files: SourceFiles, listing: PurePosixPath, *, has_constraints: bool) -> Iterator[str]:
    """How the packages of the file `listing` may differ."""
    if not files.has(listing) and not packages.has_build_system(files, listing.parent):
        yield "no packages but Celery's, since no file lists any"
    elif not has_constraints and listing.suffix == ".txt" and (names := packages.unpinned(files, listing)):
        yield f"versions that {listing} leaves open: {some(names)}"
