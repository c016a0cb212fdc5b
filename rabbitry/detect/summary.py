"""Tells the user what to decide about a detected project."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some, some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.libraries import SYSTEM
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.open_variables import MOST

from rabbitry.detect import database, left_out
from rabbitry.detect.decisions import LIKE, command_text
from rabbitry.detect.project import Project
from rabbitry.detect.steps import MIGRATE
from rabbitry.detect.values import Entry, Kind
from rabbitry.detect.yaml_text import printable

Row = tuple[str, str]

ACCOUNT = "the services get an account of their own, unless stack_app_run_as names one"
# {kind of variable: what the user has to do about the variables `{}`}
ASKED = {
    Kind.NEEDED: "values for {}",
    Kind.OPEN: "values for {}; a server does not get those that you had",
    Kind.SECOND: "addresses for {}; on your machine each differs from another that gets the server's",
    Kind.DEVELOPMENT: "the server's values for {}; those in your files are for development",
    Kind.SENT: "the server's values for {}; those in {files} are for development, or known to others",
    Kind.PERHAPS: "values for {}, if a server runs the code that needs them",
    Kind.DOMAIN: "your domain, if it has one, in {}",
}


def summary(
    project: Project, path: str, *, asks_database: bool = True, has_rabbitmq: bool = True
) -> Iterator[Row]:
    """The rows (label, text) about a project: one "found", a "note" for what may not work, and an "edit" for
    what the user must add to the inventory file `path`. A row "not used" names a file that was not followed,
    and "differs" what a task may notice on a server. `has_rabbitmq` is false if the stack has another broker.
    """
    if found := [*_found(project)]:
        yield "found", "; ".join(filter(None, (", ".join(found), project.basis)))
    elif project.basis:
        yield "note", project.basis
    broker = project.seen.uses.broker if project.seen else ""
    if broker and "amqp" not in broker and has_rabbitmq and "stack_broker" not in project.others:
        keep = "; to keep Redis, write `stack_broker: redis` in your group_vars"
        yield "differs", f"the broker becomes RabbitMQ{keep if 'redis' in broker else ''}"
    yield from (("differs", text) for text in (*project.differences, ACCOUNT))
    yield from (("note", note) for note in _notes(project))
    yield from (("not used", printable(line)) for line in project.unused)
    yield from (("edit", f"{path}: {edit}") for edit in _edits(project, asks_database))
    if project.obstacle:
        yield "edit", f"{project.obstacle.message}: {project.obstacle.hint}"


def _found(project: Project) -> Iterator[str]:
    """What will run; the inventory has the rest, each line with the file that it comes from."""
    if project.modules:
        yield f"the Celery application `{project.modules[0].text}`"
    if len(project.workers) > 1:
        yield f"{len(project.workers)} workers"
    if project.web and project.web.is_installed:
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
    web, own = project.web, project.web_command and left_out.title(project.web_command)
    if own and not web:
        yield f"the release cannot run `{own.text}` ({own.where}); name a web server in stack_programs"
    elif web and own and not web.is_own and web.is_installed:
        yield f"a server runs `{command_text(web.words)}` in place of `{own.text}` ({own.where})"
    if project.database and not any(database.ADDRESS in entry.value.text for entry in project.environment):
        yield f"no variable for the database was found; {project.database.file} may have a fixed address"


def _edits(project: Project, asks_database: bool) -> Iterator[str]:
    if not project.modules:
        yield f"no Celery application was found, a line such as `{LIKE[0]}`; name its module"
    if project.own_command:
        own = left_out.title(project.own_command)
        what = f"workers run `celery` itself, not `{own.text}` ({own.where})"
        yield f"{what}; name in stack_app_module a module that does the same start-up"
    if project.web and not project.web.is_installed:
        what = f"to serve {project.web.application}, add {project.web.words[0]} to your packages"
        yield f"{what}, and remove the `#` in stack_programs"
    if project.database and asks_database:
        yield "your database's address in stack_app_database_url (docs/database.md)"
    if project.evidence and not project.steps.release and (folder := project.evidence.migrations()):
        what = f"the command that applies the migrations in {folder}"
        yield f"{what}, such as `alembic upgrade head`, in stack_app_release_commands"
    elif project.has_tables and not project.steps.release:
        yield "the command that makes the tables of a new database, in stack_app_release_commands"
    unknown = [name for name in project.compiled if name.removesuffix("-binary") not in SYSTEM]
    if unknown and (headers := [name for name in project.omitted if name.endswith("-dev")]):
        what = f"a server compiles {some(unknown)}, as this machine did"
        yield f"{what}; add the headers for that to stack_app_packages. Your image has {', '.join(headers)}"
    if used := [name for name in project.omitted if not left_out.OF_BUILD.fullmatch(name)]:
        what = f"your image installs {some_names(used, MOST)}, and a server does not"
        yield f"{what}; add what your code uses to stack_app_packages, or to its Python packages"
    yield from questions(project.environment)
    for variable, condition, commands in (
        ("stack_programs", "a service must run", project.steps.programs),
        ("stack_app_build_commands", "each release must run", project.steps.build),
        ("stack_app_release_commands", "each release must run", project.steps.release),
    ):
        if asked := [f"`{command_text(one.words)}` ({one.where})" for one in commands if not one.is_taken]:
            yield f"remove the `#` in {variable} if {condition} {some(asked, 2)}"


def questions(entries: Sequence[Entry]) -> Iterator[str]:
    """What the user has to write for those of the `entries` that are open."""
    sent = some(sorted({str(entry.value.file) for entry in entries if entry.kind == Kind.SENT}))
    for kind, what in ASKED.items():
        if names := some((entry.name for entry in entries if entry.kind == kind), MOST):
            yield what.format(names, files=sent)
