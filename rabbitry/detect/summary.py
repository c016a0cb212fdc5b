"""Tells the user what to decide about a detected project, and writes what was left out into a file."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.libraries import SYSTEM
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.open_variables import MOST

from rabbitry.detect import database, left_out, stack_values
from rabbitry.detect.broker import REDIS
from rabbitry.detect.decisions import LIKE, command_text
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.deployment.shell import SERVERS
from rabbitry.detect.project import Project
from rabbitry.detect.steps import MIGRATE
from rabbitry.detect.values import Entry, Kind
from rabbitry.detect.yaml_text import printable

Row = tuple[str, str]

# Below the folder `.state` of a project or a team.
LEFT_OUT = "left-out.txt"
HEAD = "What the project's files say, and Rabbitry's variables do not. `init` has printed what matters.\n\n"
ACCOUNT = "the services get an account of their own, unless stack_app_run_as names one"
# {kind of variable: what the user has to do about the variables `{}`}
ASKED = {
    Kind.NEEDED: "values for {}",
    Kind.OPEN: "values for {}; a server does not get those that you had",
    Kind.DEVELOPMENT: "the server's values for {}; those in your files are for development",
    Kind.SENT: "the server's values for {}; those in {files} are for development, or known to others",
    Kind.DOMAIN: "your domain, if it has one, in {}",
}


def summary(
    project: Project, path: str, omissions: Path, *, asks_database: bool = True, has_rabbitmq: bool = True
) -> Iterator[Row]:
    """The rows (label, text) about a project: one "found", a "note" for what may not work, and an "edit" for
    what the user must add to the inventory file `path`. A row "left out" names the file `omissions`, and
    "differs" what a task may notice on a server. `has_rabbitmq` is false if the stack has another broker.
    """
    if found := [*_found(project)]:
        yield "found", ", ".join(found)
    if project.left_out:
        processes = {stated.text for kind, stated in project.left_out if kind == left_out.Kind.PROCESS}
        what = f"{counted(len(processes), 'process')} and details" if processes else "details"
        yield "left out", f"{what} of your deployment files, listed in {os.path.relpath(omissions)}"
    if project.broker and has_rabbitmq and "stack_broker" not in project.others:
        yield "differs", _other_broker(project.broker)
    yield from (("differs", text) for text in (*project.differences, ACCOUNT))
    yield from (("note", note) for note in _notes(project))
    yield from (("edit", f"{path}: {edit}") for edit in _edits(project, asks_database))
    if project.obstacle:
        yield "edit", f"{project.obstacle.message}: {project.obstacle.hint}"


def _other_broker(own: Stated) -> str:
    if own.text == REDIS:
        return "the broker becomes RabbitMQ; to keep Redis, write `stack_broker: redis` in your group_vars"
    return f"the broker becomes RabbitMQ, where {own.where} has {own.text}"


def asked_values(entries: Sequence[Entry]) -> list[str]:
    """What the user has to write into the file of secrets, which has these `entries`."""
    names = some((entry.name for entry in entries if entry.kind not in (Kind.PERHAPS, Kind.SENT)), MOST)
    known = some((entry.name for entry in entries if entry.kind == Kind.SENT), MOST)
    perhaps = some((entry.name for entry in entries if entry.kind == Kind.PERHAPS), MOST)
    return [
        *([f"values for {names}"] if names else []),
        *([f"new values for {known}; all who read the project know those in your .env"] if known else []),
        *([f"values for {perhaps}, if a server runs the code that needs them"] if perhaps else []),
    ]


def write_left_out(project: Project, omissions: Path) -> None:
    """Write `left_out_lines` into the file `omissions`, if there are any. Raises OSError."""
    if project.left_out:
        omissions.parent.mkdir(mode=0o700, exist_ok=True)
        omissions.write_text(
            HEAD + "".join(f"{line}\n" for line in left_out_lines(project)), encoding="utf-8"
        )


def left_out_lines(project: Project) -> Iterator[str]:
    """What the project's files say and the inventory omits, in one line for each file and kind."""
    rows: dict[tuple[str, left_out.Kind], dict[str, dict[int, None]]] = {}
    for kind, stated in sorted(project.left_out, key=lambda pair: pair[1].line):
        rows.setdefault((str(stated.file), kind), {}).setdefault(stated.text, {})[stated.line] = None
    for file, kind in sorted(rows, key=lambda row: (row[0], [*left_out.Kind].index(row[1]))):
        things = (f"`{text}` (line {', '.join(map(str, lines))})" for text, lines in rows[file, kind].items())
        yield printable(f"{file}, {kind.value}: {', '.join(things)}")


def _found(project: Project) -> Iterator[str]:
    """What will run; the inventory has the rest, each line with the file that it comes from."""
    if project.modules:
        yield f"the Celery application `{project.modules[0].text}`"
    if len(project.workers) > 1:
        yield f"{len(project.workers)} workers"
    if project.web:
        yield "a web server"
    yield from (f"the program `{program.name}`" for program in project.steps.programs if program.is_taken)
    yield from dict.fromkeys(
        "Django's migrations" if step.words == MIGRATE else f"the release step in {step.where}"
        for step in project.steps.release
        if step.is_taken
    )
    if project.database:
        yield database.TITLES[project.database.text]


def _notes(project: Project) -> Iterator[str]:
    for reason in dict.fromkeys(project.unreadable.values()):
        files = sorted(str(file) for file, why in project.unreadable.items() if why == reason)
        yield f"not read, because {reason}: {some(files)}"
    if project.unclear_settings:
        yield f"not understood: {project.unclear_settings}, which shows neither DATABASES nor SECRET_KEY"
    web, own = project.web, project.web_command and left_out.title(project.web_command)
    if own and not web:
        yield f"the release cannot run `{own.text}` ({own.where}); name a web server in stack_programs"
    elif web and web.is_for_development:
        yield "the web server is one for development; add gunicorn to the project's packages"
    elif web and own and not web.is_own:
        if (program := own.text.split()[0]) == web.words[0]:
            yield f"{program} gets other arguments than in {own.where}; see stack_programs"
        elif program in SERVERS:
            yield f"{web.words[0]} runs in place of `{own.text}` ({own.where}), which code or packages lack"
        else:
            yield f"{web.words[0]} runs in place of `{own.text}` ({own.where}), and serves no static files"
    if project.database and not any(database.ADDRESS in entry.value.text for entry in project.environment):
        yield f"no variable for the database was found; {project.database.file} may have a fixed address"
    live = {entry.name: entry.value.text for entry in project.environment if entry.is_live}
    for host, lacking in stack_values.incomplete(live):
        yield f"the code reads {host}, but no {lacking}; let it read a whole URL (docs/reference/projects.md)"
    if names := _named(project, Kind.ADDRESS):
        yield f"left as a comment, since an address may turn a feature on: {names}"
    if names := _named(project, Kind.DOTENV):
        yield f"only your .env has {names}; for colleagues and CI use a vault (docs/tls.md)"
    if names := _named(project, Kind.PERHAPS):
        yield f"under a condition, or when a function runs, the code needs {names}"


def _edits(project: Project, asks_database: bool) -> Iterator[str]:
    if not project.modules:
        yield f"no Celery application was found, a line such as `{LIKE[0]}`; name its module"
    if project.unclear_settings:
        yield "the variables that Django's settings read, in stack_app_environment"
    if project.own_command:
        own = left_out.title(project.own_command)
        what = f"workers run `celery` itself, not `{own.text}` ({own.where})"
        yield f"{what}; name in stack_app_module a module that does the same start-up"
    if project.database and asks_database:
        yield "your database's address in stack_app_database_url (docs/database.md)"
    if project.evidence and not project.steps.release and (folder := project.evidence.migrations()):
        yield f"the command that applies the migrations in {folder}, in stack_app_release_commands"
    elif project.has_tables and not project.steps.release:
        yield "the command that makes the tables of a new database, in stack_app_release_commands"
    unknown = [name for name in project.compiled if name.removesuffix("-binary") not in SYSTEM]
    omitted = (one.text for kind, one in project.left_out if kind == left_out.Kind.PACKAGE)
    if unknown and (headers := sorted({name for name in omitted if name.endswith("-dev")})):
        what = f"a server compiles {some(unknown)}, as this machine did"
        yield f"{what}; add the headers for that to stack_app_packages. Your image has {', '.join(headers)}"
    sent = some(sorted({str(entry.value.file) for entry in project.environment if entry.kind == Kind.SENT}))
    yield from (
        what.format(names, files=sent) for kind, what in ASKED.items() if (names := _named(project, kind))
    )
    for variable, condition, commands in (
        ("stack_programs", "a service must run", project.steps.programs),
        ("stack_app_build_commands", "each release must run", project.steps.build),
        ("stack_app_release_commands", "each release must run", project.steps.release),
    ):
        if asked := [f"`{command_text(one.words)}` ({one.where})" for one in commands if not one.is_taken]:
            yield f"remove the `#` in {variable} if {condition} {some(asked, 2)}"


def _named(project: Project, kind: Kind) -> str:
    return some((entry.name for entry in project.environment if entry.kind == kind), MOST)
