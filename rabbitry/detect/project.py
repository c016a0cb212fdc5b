"""Collects everything that `new --source` needs to know about a project.

What its deployment files state goes first; its Python source is the second witness, and an
import of the application the third.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import normalised
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import Need

from rabbitry.detect import (
    broker,
    celery_app,
    database,
    differences,
    django,
    environment,
    installation,
    left_out,
    packages,
    results,
    steps,
    values,
    web,
    workers,
)
from rabbitry.detect.celery_app import Module
from rabbitry.detect.deployment import dockerfile, dotenv
from rabbitry.detect.deployment.deployments import Start
from rabbitry.detect.deployment.process import Command, Stage, Stated
from rabbitry.detect.installation import Installation
from rabbitry.detect.layout import Layout, image_of, is_in_repository, layout_of, listing_of
from rabbitry.detect.left_out import LeftOut, Taken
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


@dataclass
class Project:
    """A project as its files describe it; the files in its values are relative to the folder that was read.

    `source` is the folder to deploy, `modules` are its Celery applications as arguments for `celery -A`, the
    most likely one first. `path` is a folder in the source, other than `src`, that must be on Python's module
    search path; `requirements` is the requirements file if it has to be configured. `web_command` is the
    project's own for a web server. `web_settings` are Django's settings for the web server if they are not
    the workers'. `own_command` starts Celery through a program of the project's own. `others` are further
    variables of the inventory. `unclear_settings` is the file of Django's settings if it was not understood.
    `differences` say how a server would run its tasks otherwise, and `obstacle` why it could not at all.
    """

    source: Path
    installation: Installation
    unreadable: Mapping[PurePosixPath, str]
    modules: Sequence[Stated] = ()
    django_settings: Stated | None = None
    unclear_settings: PurePosixPath | None = None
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
    left_out: Sequence[LeftOut] = ()
    differences: list[str] = field(default_factory=list)
    obstacle: Fault | None = None
    stores_no_results: bool = False
    has_tables: bool = False
    """Whether it describes the tables of its database with SQLAlchemy."""
    broker: Stated | None = None
    """Its broker so far, unless that is RabbitMQ."""
    seen: Observation | None = None
    web_modules: Sequence[str] = ()
    evidence: Evidence | None = None
    unlisted: Sequence[Need] = ()
    """The packages that it uses, and that no release gets."""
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
    required = installed.required_names(files, home)
    project.compiled = _release_packages(project, layout).compiled()
    project.has_tables = bool(project.database and required & database.SQLALCHEMY)
    installed.system |= dict.fromkeys(packages.system(required, project.compiled), str(listing))
    for step in (step for step in project.steps.build if "compilemessages" in step.words):
        installed.system["gettext"] = step.where
    names = {*required, *installed.system, *installed.groups, *installed.extras, listing.name.lower()}
    names |= {Path(file).name.lower() for file in installed.constraints}
    settings = [own.text for own in (project.django_settings, project.web_settings) if own]
    # Each release of a Django project runs these, wherever the project's files have them.
    runs = {"migrate"}.intersection(
        word for step in project.steps.release if step.is_taken for word in step.words
    )
    runs |= {"collectstatic"} if project.django_settings else set()
    omitted = left_out.of_processes(layout.deployments.processes, taken, image, names)
    project.left_out = [
        *((kind, stated) for kind, stated in omitted if stated.text.rpartition("manage.py ")[2] not in runs),
        *left_out.of_variables(taken, dotenv.examples(files, layout.source), project.environment, settings),
    ]
    project.differences += [
        *differences.of_start(files, layout.worker, image, project.left_out),
        *differences.of_python(image, own_python, chosen, works),
        *differences.of_versions(files, listing, installed),
        *differences.of_source(files, layout.source),
    ]
    project.obstacle = packages.age_fault(files, listing) or (
        None if project.requirements else packages.lock_fault(files, home)
    )
    return project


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
    deployed = worker.command.environment if worker else {}
    settings = project.django_settings = django.settings(
        files, module.path, deployed.get(django.VARIABLE), own
    )
    for start in deployments.starts(web.is_server):
        project.installation.add(files, layout.home, start.command.program.removesuffix("-serve"))
    required = project.installation.required_names(files, layout.home)
    site = Site(files, layout.source, layout.paths, required, bool(settings))

    first = next(deployments.starts(workers.hands_over_to_worker), None)
    if first and not workers.is_worker(first.command):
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
    # The script that starts supervisord prepares for its programs.
    together += [start.process for start in deployments.starts(lambda one: one.program == "supervisord")][:1]
    project.steps = steps.find(site, deployments.processes, dict.fromkeys(together), server, bool(worker))
    taken |= {command: dict(command.pairs()) for command in project.steps.commands}
    if beat := next(deployments.starts(workers.is_beat), None):
        project.others["stack_app_scheduler"] = workers.scheduler(deployments)
        taken[beat.command] = (*workers.COMMON, "-S")
    project.workers = workers.workers(deployments, worker) if worker else ()
    for found in project.workers:
        taken[found.command] = (*taken.get(found.command, ()), *found.options)
    own += filter(None, (site.file_of(named.text) for named in (project.web_settings, settings) if named))
    if file := settings and site.file_of(settings.text):
        is_understood = django.is_understood(files, files.loaded([file], layout.paths))
        project.unclear_settings = None if is_understood else file
    loaded = files.loaded(own, layout.paths)
    loaded += project.seen.further_modules(files, loaded, settings) if project.seen else []
    _add_environment(project, layout, site, loaded, starts)


def _add_environment(
    project: Project, layout: Layout, site: Site, loaded: Sequence[PurePosixPath], starts: Sequence[Start]
) -> None:
    """Record in `project` the environment variables, database, broker and directories that its code needs.
    `loaded` are the Python files imported at start, `starts` the web server's and worker's commands.
    """
    files, deployments = layout.files, layout.deployments
    deployed: dict[str, Stated] = {}
    stated = dotenv.examples(files, layout.source)
    for start in starts:
        deployed |= start.command.environment if start.process.stage < Stage.DEVELOPMENT else {}
        stated |= start.command.environment
    variables, seen = environment.variables(files, loaded), project.seen
    commands = (*project.steps.build, *project.steps.release, *project.steps.programs)
    if (app := deployed.get("FLASK_APP")) and any(step.words[0] == "flask" for step in commands):
        # The program `flask` reads it to find the application.
        variables.insert(0, environment.Variable("FLASK_APP", app.file, is_needed=False))
    variables += seen.further_variables(variables, loaded) if seen else ()
    of_shell = seen.of_shell() if seen else {}
    working = {name: one.text for name, one in of_shell.items()}
    _add_evidence(project, layout, loaded, {one.name: one.default for one in variables} | working)
    listing = Stated(" ".join(sorted(site.packages)), listing_of(layout, project.installation))
    project.database = database.kind(
        deployments, stated, variables, database.in_source(files, loaded), listing
    )
    hosts = frozenset(process.name.text for process in deployments.processes if process.image) - {""}
    scheme = project.database.text if project.database else ""
    driver = _driver(project, layout, scheme)
    in_dotenv = environment.in_dotenv(files, loaded) | (seen.in_dotenv(files) if seen else {})
    own = {name: stated.text for name, stated in in_dotenv.items()}
    before = of_shell | _values_before(layout, starts, has_loaded_dotenv=bool(own))
    quoted = environment.quoted(files, before.keys() - {variable.name for variable in variables})
    witnesses = Witnesses(deployed, stated, own, hosts, site.django, scheme, driver, before, quoted, working)
    project.environment = [*values.entries(variables, witnesses)]
    _replace_dotenv_databases(project, layout, in_dotenv)
    if project.database:
        release, texts = _release_packages(project, layout), (one.value.text for one in project.environment)
        drivers = database.drivers(project.database.text, texts, release.uses.provided)
        lacking = release.add_one_of(drivers, str(project.database.file))
        project.unlisted = [*(need for need in project.unlisted if need["name"] not in drivers), *lacking]
    opened = {stated.file for stated in in_dotenv.values()}
    project.environment = values.with_sent_values(
        project.environment, files, layout.source, opened, django=site.django
    )
    services = {process.name.text for process in deployments.processes}
    project.differences += differences.of_variables(variables, project.environment, witnesses, services)
    together = deployments.together(*(start.process for start in starts))
    given = {**stated, **in_dotenv, **before, **deployed}
    project.broker = broker.other(files, loaded, given, together)
    if seen and seen.uses.broker.startswith("redis"):
        project.broker = project.broker or Stated(broker.REDIS, project.modules[0].file)
        # Such code may use what only a connection to Redis has.
        if seen.uses.talks_to_broker:
            project.others["stack_broker"] = Stated("redis", project.modules[0].file)
    # Celery prefers this variable, so the backend in the code was never in use.
    if (backend := deployed.get(differences.BACKEND)) and "://" in backend.text:
        project.others["stack_app_results"] = Stated("redis", backend.file, backend.line)
    # An application that a package creates may get its backend there.
    elif layout.guessed and results.has_no_backend(files, [*stated, *before]):
        project.stores_no_results = True
    project.directories = django.directories(files, loaded)
    if with_redis := [name for name in loaded if REDIS_AT_BROKER.search(files.text(name))]:
        project.others["stack_broker"] = Stated("redis", with_redis[0])


def _release_packages(project: Project, layout: Layout) -> ReleasePackages:
    return ReleasePackages(
        layout.files, layout.home, project.installation, project.seen.uses if project.seen else Uses()
    )


def _add_evidence(
    project: Project, layout: Layout, loaded: Sequence[PurePosixPath], defaults: Mapping[str, str]
) -> None:
    """Record in `project` what shows its needs, and choose the groups and extras that the import has used."""
    files, release, image = layout.files, _release_packages(project, layout), image_of(layout)
    copied = dockerfile.copied_programs(files, image.image.file) if image and image.image else {}
    project.unlisted = release.add_used(loaded)
    project.evidence = Evidence(files, layout.source, loaded, release.uses, copied, defaults)


def _driver(project: Project, layout: Layout, scheme: str) -> str:
    """The driver to name in the URL of a database, for which a group or an extra may be chosen."""
    release = _release_packages(project, layout)
    if scheme:
        release.add_one_of(database.drivers(scheme, (), release.uses.provided), "")
    listing = layout.files.decoded(listing_of(layout, project.installation))
    return database.driver(scheme, release.brought(), listing)


def _replace_dotenv_databases(project: Project, layout: Layout, in_dotenv: Mapping[str, Stated]) -> None:
    """Give each variable by which `.env` names a database the server's address, or ask for a value.

    That file is sent with the code, which may read the variable in a way that no file shows.
    """
    files = layout.files
    local = {**dotenv.read(files, layout.source / ".env"), **in_dotenv}
    entries = {entry.name: entry for entry in project.environment}
    given = {name: entry.value.text for name, entry in entries.items() if entry.is_live}
    for name, scheme in database.of_dotenv(local, given):
        had = local[name]
        entries[name] = Entry(name, Stated("", had.file, had.line), values.Kind.OPEN, is_secret=True)
        if scheme:
            project.database = project.database or Stated(scheme, had.file)
            address = database.address(scheme, had.text, _driver(project, layout, scheme))
            entries[name] = Entry(name, Stated(address, had.file, had.line))
    project.environment = [entries[name] for name in sorted(entries)]


def _values_before(layout: Layout, starts: Sequence[Start], *, has_loaded_dotenv: bool) -> dict[str, Stated]:
    """The variables that the project's processes were given: by its deployment, or from `.env` as by `dev`.

    Where the project has no such file of values, its examples stand for one.
    """
    files, folders = layout.files, (layout.source, *layout.source.parents)
    found = {name: value for start in starts for name, value in start.command.environment.items()}
    if has_loaded_dotenv:
        return found
    found = next(filter(None, (dotenv.read(files, folder / ".env") for folder in folders)), {}) | found
    has_file = any(value.is_private for value in found.values())
    return found if has_file else dotenv.examples(files, layout.source) | found
