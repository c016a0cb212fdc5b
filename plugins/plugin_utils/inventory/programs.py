"""The programs that an inventory declares beside the workers: which run on a host, and their faults."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...module_utils.services.site import SERVERS
from ...module_utils.virtualenv import requirements
from ..fault import Fault
from ..schema.app_types import App
from ..schema.stack_types import Program
from ..source.groups import NOUNS, Part, advice
from ..stack.apps import of_project, variable_of
from ..stack.celery_programs import GROUP, NAMED, is_here, processes, words
from .environment import check_environment, environment_texts

# What only a shell understands, and a command is run without one.
SHELL = {"&&", "||", "|", ";", "&", ">", ">>", "<"}

Groups = Mapping[str, Sequence[str]]


def app_programs(applications: Iterable[App], host: str, groups: Groups) -> dict[str, list[Program]]:
    """Return {label of an application: its programs on this host}, for the role celery_worker."""
    return {
        app["label"]: [_for_role(program) for program in app["programs"] if is_here(program, host, groups)]
        for app in applications
    }


def _for_role(program: Program) -> Program:
    entry = program.copy()
    entry.pop("hosts", None)
    entry.pop("environment", None)
    return entry


def program_variables(programs: Iterable[Program]) -> dict[str, str]:
    """Return {"RABBITRY_PROGRAMS": JSON} with each program's own environment variables, which
    roles/service/files/launch reads; {} if no program has any.

    They are in the application's environment file, since everybody can read the description of a service.
    """
    own = {
        str(program["name"]): environment_texts(program["environment"])
        for program in programs
        if program.get("environment")
    }
    return {"RABBITRY_PROGRAMS": json.dumps(own)} if own else {}


def check_programs(applications: Sequence[App], groups: Groups, runs_on: str = "hosts") -> Iterator[Fault]:
    """Yield faults of the programs that applications run beside their workers, such as a web server. Entries
    that were already refused as invalid are skipped.
    """
    declared = [(app, program) for app in applications for program in valid_programs(app)]
    if declared and runs_on == "compose":
        message = f"`{variable_of(declared[0][0], 'programs')}` works on hosts only: a stack in containers"
        hint = "./inv up --on hosts   # or run them in a compose file of your own"
        yield Fault(f"{message} has images and services for workers, beat and Flower alone", hint)
        return
    for app, program in declared:
        yield from _faults(app, program, groups)
    services = Counter(
        process.service for app, program in declared for process in processes(program, app["name"])
    )
    for name, count in services.items():
        if count > 1:
            message = f"{count} programs would have the service name `{name}`"
            yield Fault(message, "give each program another name")
    for host in groups.get(GROUP, ()) if declared else ():
        if host not in groups.get("workers", ()):
            yield _without_release(host, f"the group `{GROUP}`")


def judge_packages(app: App, lock: str, origin: str, offered: Mapping[str, Part] = {}) -> list[Fault]:
    """Return a fault for each program that starts a known server, such as gunicorn, whose package is not in
    the application's lock file. `lock` is that file's text and `origin` its name.

    `offered` are the packages of its groups and extras that the inventory does not name.
    """
    names = {line.name for line in requirements.lines(lock)}
    return [
        _missing_package_fault(
            app,
            f"`{variable_of(app, 'programs')} ({program['name']})` starts `{server}`",
            package,
            origin,
            offered,
        )
        for program in valid_programs(app)
        for server in sorted(SERVERS.keys() & set(words(program)))
        for package in [server.removesuffix("-serve")]
        if lock and not app["venv"] and package not in names
    ]


def _missing_package_fault(
    app: App, start: str, package: str, origin: str, offered: Mapping[str, Part]
) -> Fault:
    if part := offered.get(package):
        message = f"{start}, which {origin} lists only in the {NOUNS[part.kind]} `{part.name}`"
        return Fault(message, advice(package, part, variable_of(app, part.kind)))
    hint = f"add `{package}` to the application's packages, and update {origin}"
    return Fault(f"{start}, which {origin} does not list", hint)


def valid_programs(app: App) -> list[Program]:
    """Return an application's programs, except those with an invalid value, which was reported earlier."""
    programs = app["programs"] or []
    return [
        program
        for program in programs
        if program.get("name") and program.get("command") and None not in program.values()
    ]


def port_variable(app: App, program: Program) -> str:
    """Return the name by which messages refer to the inventory setting for a program's port."""
    return of_project(f"{variable_of(app, 'programs')} ({program['name']}).port", app)


def _faults(app: App, program: Program, groups: Groups) -> Iterator[Fault]:
    name = program["name"]
    variable = f"{variable_of(app, 'programs')} ({name})"
    yield from check_environment(program.get("environment") or {}, f"{variable}.environment")
    given = words(program)
    if isinstance(program["command"], str) and SHELL & set(given):
        word = next(word for word in given if word in SHELL)
        message = f"the command of `{variable}` has `{word}`, but is run without a shell"
        yield Fault(message, f"write `command: [sh, -c, '{program['command']}']`")
    if program.get("port") and program.get("socket"):
        yield Fault(f"`{variable}` has both `port` and `socket`", "remove one of them")
    names = {"SOCKET", "ADDRESS"} if program.get("socket") else {"PORT", "BIND", "ADDRESS"}
    names = names if program.get("port") or program.get("socket") else set()
    needing = ["`health`"] if program.get("health") and not names else []
    found = [match for word in given for match in NAMED.finditer(word)]
    needing += [f"`{match[0]}` in its command" for match in found if (match[1] or match[2]) not in names]
    if needing:
        key = "socket: true" if "SOCKET" in needing[0] else "port: 8000"
        message = f"`{variable}` has {needing[0]} and no `{key.partition(':')[0]}`"
        yield Fault(message, f"write `{key}` for the program `{name}`")
    known = {host for members in groups.values() for host in members}
    for place in program.get("hosts") or []:
        if place not in known and place not in groups:
            yield Fault(
                f"`{variable}.hosts` has `{place}`, which is neither a host nor a group of the inventory",
                f"write one of {', '.join(sorted(known))}",
            )
        for host in groups.get(place, [place] if place in known else []):
            if host not in groups.get("workers", ()):
                yield _without_release(host, f"`{variable}.hosts`")


def _without_release(host: str, where: str) -> Fault:
    message = f"host {host} in {where} is not in the group `workers`, whose hosts have the application"
    return Fault(
        message,
        f"write {host} into `workers` too; set `stack_workers: []` for it if it should run no workers",
    )
