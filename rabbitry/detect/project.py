"""Collects everything that `new --source` needs to know about a project.

Its deployment files say how it runs, and an import of its application shows what it uses.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import normalised
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import dotenv_databases
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import Need

from rabbitry.detect import (
    celery_app,
    database,
    differences,
    django,
    environment,
    installation,
    left_out,
    packages,
    steps,
    unused,
    values,
    variable_sources,
    web,
    workers,
)
from rabbitry.detect.celery_app import Module
from rabbitry.detect.deployment.deployments import Start
from rabbitry.detect.deployment.process import Command, Process, Stated
from rabbitry.detect.installation import Installation
from rabbitry.detect.layout import Layout, image_of, is_in_repository, layout_of, listing_of
from rabbitry.detect.left_out import Taken
from rabbitry.detect.needs import Evidence
from rabbitry.detect.observed import Observation
from rabbitry.detect.parsing.source_files import TOP, SourceFiles
from rabbitry.detect.steps import Steps
from rabbitry.detect.used_packages import ReleasePackages
from rabbitry.detect.values import Entry, Witnesses
from rabbitry.detect.web import Site, Web
from rabbitry.detect.workers import Worker
from rabbitry.errors import Fault

# Code that reads a variable such as REDIS_BROKER_URL, or has a Redis client at the broker's address.
REDIS_AT_BROKER = re.compile(
    rb"""[(\[]["']\w*(REDIS\w*BROKER|BROKER\w*REDIS)|(?i:redis\w*\.from_url\(\s*[\w.\["'(]*broker)"""
)
# Code, or a file of settings that only a server may load, can give Celery a result backend.
SETTINGS_FILE = re.compile(r".+\.(ya?ml|toml|ini|cfg|conf)|(config|settings).*\.json")
NAMES_BACKEND = re.compile(
    rb"(?im)^[^#\n]*(result[_.-]?backend|celery\w*backend"
    rb"|(?<![\w-])backend *=|\bstack_(settings|django)\b|\bchord\b)"
)
# A file with both reads a task's result, often outside the worker: in a view, a script or a test.
USES_CELERY = re.compile(rb"(?i)celery|\.(delay|apply_async|send_task)\(")
READS_RESULT = re.compile(
    rb"(Async|Group)Result|\.(ready|successful|failed)\(\)|\.(get|wait)\(\s*(\d*\)|timeout=|propagate=)"
    rb"|\.result\b(?!\()|\.update_state\("
)


@dataclass
class Project:
    """A project as its files describe it; the files in its values are relative to the folder that was read.

    `source` is the folder to deploy, `modules` are its Celery applications as arguments for `celery -A`, the
    most likely one first. `path` is a folder in the source, other than `src`, that must be on Python's module
    search path; `requirements` is the requirements file if it has to be configured. `web_command` is the
    project's own for a web server. `web_settings` are Django's settings for the web server if they are not
    the workers'. `own_command` starts Celery through a program of the project's own. `others` are further
    variables of the inventory. `differences` say how a server would run its tasks otherwise, and `obstacle`
    why it could not at all.
    """

    source: Path
    installation: Installation
    unreadable: Mapping[PurePosixPath, str]
    modules: Sequence[Stated] = ()
    django_settings: Stated | None = None
    path: Stated | None = None
    requirements: Path | None = None
    environment: Sequence[Entry] = ()
    database: Stated | None = None
    workers: Sequence[Worker] = ()
    web: Web | None = None
    web_command: Command | None = None
    web_settings: Stated | None = None
    own_command: Command | None = None
    steps: Steps = field(default_factory=Steps)
    others: dict[str, Stated | None] = field(default_factory=dict)
    directories: Mapping[str, PurePosixPath] = field(default_factory=dict)
    differences: list[str] = field(default_factory=list)
    obstacle: Fault | None = None
    stores_no_results: bool = False
    has_tables: bool = False
    """Whether it describes the tables of its database with SQLAlchemy."""
    unused: Sequence[str] = ()
    """What seems to describe its production or its workers, and was not followed."""
    seen: Observation | None = None
    basis: str = ""
    """Words for how it was examined."""
    web_modules: Sequence[str] = ()
    evidence: Evidence | None = None
    unlisted: Sequence[Need] = ()
    """The packages that it uses, and that no release gets."""
    image: Process | None = None
    omitted: Sequence[str] = ()
    """The packages that its image installs by name, and that no server gets."""
    compiled: Sequence[str] = ()
    """The packages of a release that the working environment had to compile."""


def read_project(root: Path, named: str = "", seen: Observation | None = None) -> Project:
    """Detect how to deploy the project in the folder `root`, by reading its files without running them.

    `named` is the user's argument for `celery -A`, for a project whose files show no application.
    `seen` is what an import has shown.
    """
    files = SourceFiles.below(root)
    layout, taken = layout_of(files, celery_app.stated(files, named, TOP)), Taken()
    home, image = layout.home, image_of(layout)
    installed = installation.of(files, home, image.build if image else ())
    if seen and packages.foreign_lock(files, home):
        installed.working = frozenset(map(normalised, seen.uses.packages))
    installed.constraints = {
        os.path.relpath(file, layout.source): where for file, where in installed.constraints.items()
    }
    project = Project(root / layout.source, installed, files.unreadable)
    listing = listing_of(layout, installed)
    project.seen, works = seen, seen.python if seen else None
    # `up` finds a lock beside the source, and in a repository also above it.
    is_found = listing == packages.lock(files, home) and (
        home == layout.source or is_in_repository(root / home)
    )
    project.requirements = root / listing if listing.suffix == ".txt" and not is_found else None
    own_python = installation.own_python(files, home)
    pinned = None if own_python else installation.pinned_python(files, listing)
    chosen = installation.image_python(image, own_python) or installation.working_python(works, own_python)
    chosen = project.others["stack_app_python"] = chosen or pinned
    if layout.module:
        _add_module(project, layout, layout.module)
        _add_processes(project, layout, layout.module, taken)
    release = ReleasePackages(files, home, installed, seen.uses if seen else Uses())
    project.unlisted = release.add_used(project.evidence.loaded if project.evidence else ())
    required, project.compiled = release.brought(), release.compiled()
    project.has_tables = bool(project.database and required & database.SQLALCHEMY)
    installed.system |= dict.fromkeys(packages.system(required, project.compiled), str(listing))
    for step in (step for step in project.steps.build if "compilemessages" in step.words):
        installed.system["gettext"] = step.where
    brought = {*required, *installed.system, *installed.groups, *installed.extras}
    project.image, project.omitted = image, sorted({*left_out.packages(image)} - brought)
    project.differences += [
        *left_out.rows(layout, taken),
        *differences.of_python(image, own_python, chosen, works),
        *differences.of_versions(files, listing, has_constraints=bool(installed.constraints)),
    ]
    project.unused = [
        *unused.files(layout, _used_files(project, layout, taken)),
        *unused.groups(layout, installed),
    ]
    project.obstacle = packages.age_fault(files, listing) or (
        None if project.requirements else packages.lock_fault(files, home)
    )
    return project


def _used_files(project: Project, layout: Layout, taken: Taken) -> set[PurePosixPath]:
    """The files that the inventory follows, or that a release loads."""
    commands = [*taken, *(project.image.build if project.image else ())]
    return {
        listing_of(layout, project.installation),
        *(project.evidence.loaded if project.evidence else ()),
        *(command.file for command in commands),
        *(one.file for command in commands for one in command.environment.values()),
        *(entry.value.file for entry in project.environment),
    }


def _add_module(project: Project, layout: Layout, module: Module) -> None:
    """Record in `project` its Celery application `module`, and the search path and install mode it needs."""
    guessed = [module, *(guess for guess in layout.guessed[1:] if guess.path == module.path)]
    project.modules = [Stated(guess.argument, guess.file) for guess in guessed]
    if layout.worker:
        project.modules = [layout.worker.command.stating(module.argument)]
    # A wheel would give a module that is imported from inside a package another name, and its tasks too.
    is_inside = layout.files.path_of(module.file) in module.path.parents
    is_built = packages.is_built(layout.files, layout.home) and not is_inside
    found_anyway = (layout.source, layout.source / "src", *([module.path] if is_built else []))
    if folder := next((path for path in layout.paths if path not in found_anyway), None):
        project.path = Stated(str(folder.relative_to(layout.source)), module.file)
    if packages.has_build_system(layout.files, layout.home) and not is_built and module.path != layout.source:
        # `up` would try to build a wheel, which the project does not allow or need.
        project.others["stack_app_install"] = Stated(
            "copy", module.file if is_inside else layout.home / "pyproject.toml"
        )
    elif (
        is_built
        and module.path != layout.source
        and project.seen
        and project.seen.writes_beside_packages(layout.files)
    ):
        # In a wheel, a path beside the package would lie in the virtual environment, which is read-only.
        project.others["stack_app_install"] = Stated("copy", module.file)


def _add_processes(project: Project, layout: Layout, module: Module, taken: Taken) -> None:
    """Record in `project` its workers, beat, web server, build and release commands, and environment
    variables. The deployment commands used for that are added to `taken`, with their used options.
    """
    files, deployments, worker = layout.files, layout.deployments, layout.worker
    beside = files.python() if module.file.name == "__init__.py" else []
    own = [
        module.file,
        *(name for name in beside if name.parent == module.file.parent and "celery" in name.name),
    ]
    deployed = worker.command.environment.get(django.VARIABLE) if worker else None
    settings = django.settings(files, module.path, deployed, own)
    if project.seen and not settings:
        imported = Stated(project.seen.uses.django_settings, module.file)
        settings = django.settings(files, module.path, imported, ())
    project.django_settings = settings
    for start in deployments.starts(web.is_server):
        project.installation.add(files, layout.home, start.command.program.removesuffix("-serve"))
    required = project.installation.required_names(files, layout.home)
    site = Site(files, layout.source, layout.paths, required, bool(settings))

    first = next(deployments.starts(workers.hands_over_to_worker), None)
    if first and not workers.is_worker(first.command) and left_out.matters(first.command):
        project.own_command, taken[first.command] = first.command, ()
    server = project.web = web.find(site, deployments)
    project.web_command = next((start.command for start in deployments.starts(web.is_server)), None)
    # The last one's variables win.
    starts = [start for start in (server and server.start, worker or first) if start]
    if server:
        served = server.start.command.environment if server.start else {}
        its = django.settings(files, module.path, served.get(django.VARIABLE), [server.application])
        project.web_settings = its if settings and its and its.text != settings.text else None
        own.append(server.application)
        project.web_modules = [*filter(None, [site.module_of(server.application)])]
        taken |= {server.start.command: server.words} if server.start else {}
    together = deployments.together(*[start.process for start in starts] or deployments.processes[:1])
    project.steps = steps.find(site, deployments.processes, dict.fromkeys(together), server, bool(worker))
    taken |= {command: dict(command.pairs()) for command in project.steps.commands}
    project.others["stack_app_scheduler"] = workers.scheduler(files, deployments)
    project.workers = workers.workers(deployments, worker) if worker else ()
    for found in project.workers:
        taken[found.command] = (*taken.get(found.command, ()), *found.options)
    own += filter(None, (site.file_of(named.text) for named in (project.web_settings, settings) if named))
    loaded = files.loaded(own, layout.paths)
    loaded += project.seen.further_modules(files, loaded, settings) if project.seen else []
    _add_environment(project, layout, site, loaded, starts)


def _add_environment(
    project: Project, layout: Layout, site: Site, loaded: Sequence[PurePosixPath], starts: Sequence[Start]
) -> None:
    """Record in `project` the environment variables, database and other things that its code needs.
    `loaded` are the Python files imported at start, `starts` the web server's and worker's commands.
    """
    files, seen = layout.files, project.seen
    witnesses = variable_sources.witnesses(layout, starts, seen, django=site.django)
    variables = {one.name: one for one in variable_sources.of_databases(witnesses.sent)}
    variables |= environment.variables(files, loaded, {*witnesses.before, *witnesses.own}, seen)
    commands = (*project.steps.build, *project.steps.release, *project.steps.programs)
    if (app := witnesses.deployed.get("FLASK_APP")) and any(step.words[0] == "flask" for step in commands):
        # The program `flask` reads it to find the application.
        variables["FLASK_APP"] = environment.Variable("FLASK_APP", app.file)
    defaults = {name: one.default for name, one in variables.items()}
    defaults |= {name: one.text for name, one in seen.of_shell().items()} if seen else {}
    project.evidence = Evidence(files, layout.source, loaded, seen.uses if seen else Uses(), defaults)
    project.database = database.kind(_signs_of_database(project, layout, variables, witnesses))
    project.environment = [
        *values.entries(variables, witnesses, project.database.text if project.database else "")
    ]
    project.differences += differences.of_variables(variables, project.environment, witnesses)
    project.directories = django.directories(files, loaded)
    _add_broker_and_results(project, layout, loaded, witnesses)


def _signs_of_database(
    project: Project, layout: Layout, variables: Mapping[str, environment.Variable], witnesses: Witnesses
) -> Iterator[Stated]:
    """The texts that may name the project's kind of database, the most telling one first."""
    if project.seen:
        yield Stated(project.seen.uses.database, project.modules[0].file)
    for name, variable in variables.items():
        for one in () if dotenv_databases.UNUSED.search(name) else witnesses.values_of(variable):
            is_url = re.match(r"(?!db\+)[\w+]+://", one.text)
            if is_url or database.part_of(name) in database.ENGINE:
                yield Stated(one.text.partition("://")[0], one.file)
    if own := [variable for name, variable in variables.items() if database.part_of(name)]:
        yield from (process.image for process in layout.deployments.processes if process.image)
        if not any("sqlite" in variable.default for variable in own):
            names = project.installation.required_names(layout.files, layout.home)
            drivers = sorted(filter(database.DRIVER.fullmatch, names))
            yield Stated(" ".join(drivers), listing_of(layout, project.installation))


def _add_broker_and_results(
    project: Project, layout: Layout, loaded: Sequence[PurePosixPath], witnesses: Witnesses
) -> None:
    """Record in `project` whether it needs Redis as its broker, and where its results go."""
    files, uses = layout.files, project.seen.uses if project.seen else None
    with_redis = [name for name in loaded if REDIS_AT_BROKER.search(files.text(name))]
    if uses and uses.broker.startswith("redis") and uses.talks_to_broker:
        # Such code may use what only a connection to Redis has.
        with_redis.append(project.modules[0].file)
    if with_redis:
        project.others["stack_broker"] = Stated("redis", with_redis[0])
    # Celery prefers this variable, so the backend in the code was never in use.
    if (backend := witnesses.deployed.get(differences.BACKEND)) and "://" in backend.text:
        project.others["stack_app_results"] = Stated("redis", backend.file, backend.line)
    # An application that a package creates may get its backend there.
    elif layout.guessed and not (uses and (uses.has_backend or uses.error)):
        settings = [files.text(name) for name in files.names if SETTINGS_FILE.fullmatch(name.name)]
        variables = map(str.encode, (*witnesses.stated, *witnesses.before))
        texts = [*settings, *variables, *map(files.text, loaded if uses else files.python())]
        reads = map(READS_RESULT.search, filter(USES_CELERY.search, map(files.text, files.python())))
        project.stores_no_results = not (any(map(NAMES_BACKEND.search, texts)) or any(reads))
