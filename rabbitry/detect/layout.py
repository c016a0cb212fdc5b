"""Finds where a project has its Celery application, its requirements and the folder to deploy."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from rabbitry.detect import celery_app, packages, web, workers
from rabbitry.detect.celery_app import Module
from rabbitry.detect.deployment.deployments import Deployments, Start
from rabbitry.detect.deployment.process import Process, Stage, stage_of
from rabbitry.detect.installation import Installation
from rabbitry.detect.parsing.source_files import TOP, SourceFiles


@dataclass(frozen=True)
class Layout:
    """Where a project's Celery application, worker command and modules are. `home` is the folder with its
    requirements; `guessed` are the Celery applications found in its Python source.
    """

    files: SourceFiles
    deployments: Deployments
    module: Module | None
    worker: Start | None
    home: PurePosixPath
    source: PurePosixPath
    paths: Sequence[PurePosixPath]
    guessed: Sequence[Module]


def layout_of(files: SourceFiles, assumed: Module | None = None) -> Layout:
    """Where a project has its Celery application, its requirements and its modules.

    The application is in the module `assumed` if the files show none.
    """
    deployments = Deployments.of(files)
    guessed = [Module(app.module(files), app.file, files.path_of(app.file)) for app in celery_app.find(files)]
    named = (
        (celery_app.stated(files, workers.application(start.command), start.command.place.folder()), start)
        for start in deployments.starts(workers.is_worker)
    )
    module, worker = next((pair for pair in named if pair[0]), (None, None))
    others = (
        celery_app.stated(files, one.text, one.file.parent)
        for one in workers.mentioned(files, workers.APPLICATION)
    )
    module = module or next(filter(None, others), None) or next(iter(guessed), assumed)
    path = module.path if module else TOP
    home = packages.home(files, path)
    is_built = packages.is_built(files, home)
    if module and not worker and packages.has_build_system(files, home) and not is_built:
        module = celery_app.seen_from(files, module, home)
        path = module.path
    # Outside of a repository `up` finds no pyproject.toml above the source; it finds the modules in `src`.
    is_bound = path == home / "src" or not packages.is_plain(files, home)
    source = home if is_built or (is_bound and not is_in_repository(files.root / home)) else path
    beside = files.beside(module.file, path) if module else None
    paths = [path, *([beside] if beside else [])]
    return Layout(files, deployments, module, worker, home, source, paths, guessed)


def image_of(layout: Layout) -> Process | None:
    """The process whose container image has the project's packages, preferably the worker; else None."""
    if layout.worker and layout.worker.process.build:
        return layout.worker.process

    def rank(process: Process) -> tuple[Stage, bool]:
        own = stage_of(process.image.file) if process.image else Stage.ANY
        return process.stage if own == Stage.ANY else own, not any(map(web.is_server, process.commands))

    with_python = (
        process
        for process in layout.deployments.processes
        if process.image
        and ("python" in process.image.text or (process.build and any(map(web.is_server, process.commands))))
        # A folder with other requirements has another program.
        if layout.home.is_relative_to(packages.home(layout.files, process.image.file.parent))
    )
    return min(with_python, key=rank, default=None)


def listing_of(layout: Layout, installed: Installation) -> PurePosixPath:
    """The file that lists the project's packages."""
    if installed.requirements:
        return PurePosixPath(installed.requirements.text)
    files, home = layout.files, layout.home
    found = packages.file_to_configure(files, home) or packages.lock(files, home)
    is_declared = files.has(home / "pyproject.toml") and packages.required_names(files, home)
    return found or (None if is_declared else packages.foreign_lock(files, home)) or home / "pyproject.toml"


def is_in_repository(folder: Path) -> bool:
    """Whether the folder is in a git repository, where `up` also searches the folders above the source."""
    return any((path / ".git").exists() for path in (folder, *folder.parents))
