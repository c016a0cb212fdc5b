"""Fetches an application's source and decides what hosts install: a release's files, a wheel, packages."""

from __future__ import annotations

import getpass
import os
import re
import shlex
import socket
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.messages.masking import without_logins, without_password
from ...module_utils.releases import archive
from ...module_utils.releases.manifest import Manifest
from ...module_utils.releases.origin import Origin, git_state, origin_of
from ...module_utils.virtualenv.pythons import Wish
from ..collection import SAMPLE
from ..fault import Fault
from ..fingerprint import checksum
from ..schema.app_types import App
from ..schema.stack_types import StackVariables
from ..stack.apps import variable_of
from . import (
    celery_series,
    checksums,
    constraints,
    folder,
    git_origin,
    groups,
    location,
    lock,
    origins,
    own_commands,
    project,
    python_wish,
    wheel,
)
from .commands import Tools
from .error import CommandError, NoVersionError, ProjectError
from .git import Repository
from .lock import Packages

# {decision: variable of the role celery_app}.
ROLE = {
    "source": "celery_app_source",
    "module": "celery_app_module",
    "requirements": "celery_app_requirements_file",
    "constraints": "celery_app_constraints",
    "install": "celery_app_install",
    "venv": "celery_app_venv",
    "django": "celery_app_django_settings",
    "exclude": "celery_app_exclude",
    "groups": "celery_app_groups",
    "extras": "celery_app_extras",
}
# Uncommitted paths that a release records.
MOST_UNCOMMITTED = 100
FROM_FOLDER = "write the folder of the project, with its lock file, instead of the archive"
# {decision: key of an application in the stack's model}.
KEYS = {name: name for name in ROLE} | {"django": "django_settings"}


@dataclass(frozen=True, kw_only=True)
class Decisions:
    """The inventory's settings for one application.

    `sample` is the folder of the sample application, used when `source` is empty. `exclude` has patterns of
    files that stay out of a release. `names` maps each setting to the variable that messages name; `locate`
    returns where a path is on this machine.
    """

    source: str
    module: str
    requirements: str
    install: str = project.AUTO
    venv: str = ""
    django: str = ""
    exclude: Sequence[str] = ()
    constraints: Sequence[str] = ()
    chosen: groups.Chosen = lock.NOTHING
    sample: Path
    names: Mapping[str, str] = field(default_factory=lambda: ROLE)
    locate: Callable[[str], str] = str


@dataclass(kw_only=True)
class Application:
    """An application's fetched source, ready for hosts to install: its files or wheel, its required packages,
    and any faults.

    `shown` is the source without its password, for messages. `tree` is the application's folder on this
    machine. Hosts get the files of `root` as a release, or install `package`, which is the path of a wheel or
    a requirement such as `shop==1.4.2`, or use the directory `existing` that they already have. `checksums`
    change with the source and its packages. `origins` are packages that must not come from the public index,
    see `lock.refuse_unlocked`. `celery` are the result of `celery_series.versions`. `python` is
    what the project asks for. `origin` is recorded with the release; `repository` is that of a `git+` source.
    """

    shown: str = ""
    tree: Path | None = None
    exclude: Sequence[str] = ()
    root: Path | None = None
    entries: list[archive.Entry] = field(default_factory=list)
    listed: Manifest = field(default_factory=Manifest)
    package: str = ""
    existing: str = ""
    packages: Packages = field(default_factory=Packages)
    origins: dict[str, str] = field(default_factory=dict)
    celery: Mapping[str, str] = field(default_factory=dict)
    python: Wish = field(default_factory=Wish)
    checksums: list[str] = field(default_factory=list)
    origin: Origin = field(default_factory=origin_of)
    repository: Repository | None = None
    faults: list[Fault] = field(default_factory=list)

    def comes_after(self, other: Origin) -> bool | None:
        """Whether the source's history has the commit of `other`, or a later one with the same files, as a
        squash merge makes; None if its repository cannot tell.
        """
        if self.repository:
            self.repository.fetch_history()
        if not self.tree:
            return None
        is_ancestor = git_origin.is_ancestor(self.tree, other["commit"])
        return is_ancestor or git_origin.has_files_of(self.tree, other) or is_ancestor

    def earlier_checksums(self) -> list[str]:
        """The checksums that Rabbitry up to 1.3.0 gave to the files, alone and with their packages."""
        of_files = archive.digest(self.entries)
        of_packages = self.checksums[1:-1] if git_state(self.origin) else self.checksums[1:]
        return [of_files, checksum([of_files, *of_packages])]

    @property
    def identity(self) -> str:
        """The checksum of the source that `package` is built from, the same on every controller."""
        return self.checksums[0] if self.package else ""


def resolve(decisions: Decisions, tools: Tools) -> Application:
    """Fetch the source, build its wheel and read its packages, from the cache where possible."""
    application = _Resolved(decisions=decisions, tools=tools)
    application.resolve()
    return application


@dataclass(kw_only=True)
class _Resolved(Application):
    """An Application that fills in its own fields, by fetching and reading the source that
    `decisions` name.
    """

    decisions: Decisions
    tools: Tools

    def resolve(self) -> None:
        """Fetch and read the source, and set all fields. Problems are added to `faults`, not raised."""
        decisions, names = self.decisions, self.decisions.names
        self.shown = without_logins(without_password(decisions.source))
        try:
            source = location.parse(decisions.source) if decisions.source else None
            self.shown = source.shown if source else str(decisions.sample)
            self._read(source)
            if decisions.chosen.parts and not self.tree and not decisions.requirements:
                groups.refuse_unknown(decisions.chosen, [])
        except ProjectError as error:
            self._refuse("source", self.shown, error, error.hint)
        except archive.SurplusError as error:
            place = shlex.quote(str(self.tree or self.shown))
            hint = f"du -a {place} | sort -n | tail   # `{names['exclude']}` leaves files out"
            self._refuse("source", self.shown, error, hint)
        except archive.BundleError as error:
            self._refuse("source", self.shown, error, f"ls -la {self.shown}")
        except OSError as error:
            reason = f"`{error.filename}` cannot be read: {error.strerror}" if error.filename else str(error)
            self._refuse("source", self.shown, reason, f"ls -la {self.shown}")
        if decisions.requirements:
            self._read_requirements()
        if decisions.constraints and not self.faults:
            try:
                self.packages = constraints.added(self.packages, decisions.constraints, self.tree, self.tools)
            except ProjectError as error:
                self._refuse("constraints", f"[{', '.join(decisions.constraints)}]", error, error.hint)
        into = self.shown if self.package else decisions.requirements
        if decisions.venv and into:
            what = f"`{names['venv']}` is `{decisions.venv}`"
            message = f"{what}, and `{into}` is not installed into an existing environment"
            hint = f"leave `{names['venv']}` empty, or install it there yourself"
            self.faults.append(Fault(message, f"{hint} and name a directory as the source"))
        if not self.faults and not decisions.venv:
            self._read_python_and_commands()
        texts = (self.packages.lock, self.packages.wanted, self.python.text)
        self.checksums += [checksum(text) for text in texts if text]
        self.origin["packages"] = checksum(texts)
        self.origin |= {"user": getpass.getuser(), "machine": socket.gethostname()}
        self.origin |= {"source": self.origin["source"] or self.shown, "checksum": checksum(self.checksums)}
        # So a new commit with the same files is recorded on the hosts, and makes no new release.
        self.checksums += [checksum(state)] if (state := git_state(self.origin)) else []
        if not self.faults:
            # This may ask the package index, which would only repeat a fault that is known.
            self.celery = celery_series.versions(self.packages, self.package, self.tools)

    def _refuse(self, decision: str, value: str, reason: object, hint: str) -> None:
        if isinstance(reason, groups.UnknownPartError):
            decision, value = reason.kind, f"[{', '.join(self.decisions.chosen.names(reason.kind))}]"
        message = f"`{self.decisions.names[decision]}` is `{value}`: {reason}"
        if self.decisions.source.startswith("git+"):
            # The folder is a checkout in the cache, so the user has to change a clone and commit.
            hint = re.sub(r"^cd \S+ && (.+)", r"\1   # in a clone of it; commit what changes", hint)
        self.faults.append(Fault(message, hint or "./inv up -v", tuple(getattr(reason, "log", ()))))

    def _read_python_and_commands(self) -> None:
        try:
            if self.tree:
                self.python = python_wish.of_folder(self.tree, self.packages)
            else:
                path = Path(self.package) if self.package.endswith(".whl") else None
                self.python = python_wish.of_package(path, self.packages)
            if self.root:
                names = [entry.name for entry in self.entries]
                self.packages = own_commands.added(self.packages, self.root, names, self.tools)
        except ProjectError as error:
            self._refuse("source", self.shown, error, error.hint)

    def _read_requirements(self) -> None:
        path = Path(self.decisions.locate(self.decisions.requirements)).expanduser()
        try:
            self.packages = lock.of_file(
                path, self.tools, self.tree, bool(self.package), self.decisions.chosen
            )
            lock.refuse_unlocked(self.packages, self.origins)
        except OSError as error:
            what = f"`{self.decisions.names['requirements']}` is `{path}`"
            message = f"{what}, which cannot be read: {error.strerror or error}"
            self.faults.append(Fault(message, f"ls -l {path}"))
        except ProjectError as error:
            self._refuse("requirements", str(path), error, error.hint)

    def _read(self, source: location.Source | None) -> None:
        if source is None:
            self._read_folder(self.decisions.sample)
        elif source.kind == "git":
            self.repository = Repository(source, self.tools)
            tree, commit = self.repository.checkout()
            root = tree / source.path if source.path else tree
            # A link in the repository must not lead to a folder of this machine.
            if not root.is_dir() or not root.resolve().is_relative_to(tree.resolve()):
                message = f"there is no folder `{source.path}` at {commit[:12]}"
                raise ProjectError(message, f"git ls-tree {commit[:12]}")
            self._read_folder(root)
            branch = "" if commit.startswith(source.ref) else source.ref
            self.origin |= {"commit": commit, "branch": branch, "source": source.url}
            self.origin["tree"], self.origin["committed"] = git_origin.tree_and_time(root, commit)
        elif source.kind == "directory":
            self._read_working_tree(Path(self.decisions.locate(source.path)).expanduser())
        elif source.kind == "archive":
            self._read_archive(Path(self.decisions.locate(source.path)).expanduser())
        elif source.kind == "requirement":
            self.package = source.requirement
            self.checksums.append(checksum(source.requirement))
        else:
            self.existing = source.path
            self.checksums.append(checksum(source.path))

    def _read_archive(self, path: Path) -> None:
        """Take a wheel or source archive as the package that hosts install; a source archive is
        built first.
        """
        location.distribution(path.name)
        if not path.is_file():
            raise ProjectError(f"there is no file `{path}`", f"ls {path.parent}")
        files = wheel.contents(path)
        self.checksums.append(wheel.checksum(path))
        self._check_modules(list(files), str(path), below=path.suffix != ".whl")
        if path.suffix != ".whl" and "pyproject.toml" in files:
            project_files = project.read(files, files["pyproject.toml"]())
            self.origins = dict.fromkeys(
                origins.needed_with_own_source(project_files.document, {}), FROM_FOLDER
            )
        if not self.decisions.requirements:
            lock.refuse_unlocked(self.packages, self.origins)
        if not self.faults:
            self.package = str(wheel.of_archive(path, self.tools))

    def _read_working_tree(self, root: Path) -> None:
        """Read a folder of the user's, and note how its files relate to git."""
        status = git_origin.status(root)
        git_origin.read_head(root, status.branch)
        self._read_folder(root, status)
        # A name that is not in UTF-8 becomes what git's output has for it.
        files = [_readable(entry.name) for entry in self.entries if entry.kind != "directory"]
        deleted = [path for path in status.changed if not os.path.lexists(root / path)]
        uncommitted = git_origin.files_at(status.changed, [*files, *deleted]) if status.commit else []
        if self.package:
            built = wheel.contents(Path(self.package))
            files = [name for name in files if name.removeprefix("src/") in built]
        self.origin |= {
            "commit": status.commit,
            "branch": status.branch,
            "uncommitted": list(dict.fromkeys(uncommitted))[:MOST_UNCOMMITTED],
            "ignored": git_origin.files_at(status.ignored, files),
            "source": _readable(str(root.resolve())),
        }
        self.origin["tree"], self.origin["committed"] = git_origin.tree_and_time(root, status.commit)

    def _read_folder(self, root: Path, status: git_origin.Status | None = None) -> None:
        """Read the application's folder as the files of a release, or build a wheel if it must be
        installed.
        """
        decisions = self.decisions
        self.tree, self.exclude = root, decisions.exclude
        self.entries = folder.read(root, decisions.exclude, status)
        files = [entry.name for entry in self.entries if entry.kind == "file"]
        pyproject = next((entry.content for entry in self.entries if entry.name == "pyproject.toml"), None)
        project_files = project.read(files, pyproject)
        is_importable = project.has_module(files, decisions.module)
        is_built = project.is_to_be_built(project_files, decisions.module, decisions.install, is_importable)
        if not is_built:
            self.listed = checksums.manifest_of(self.entries, root, self.tools.cache)
        self.checksums.append(archive.digest(self.entries) if is_built else checksums.digest(self.listed))
        if not decisions.requirements and not decisions.venv:
            self.packages = lock.of_project(root, self.tools, is_built, decisions.chosen)
        if is_built and not project_files.can_be_built:
            message = "it has no pyproject.toml with a `[build-system]`, which building a wheel needs"
            raise ProjectError(message, f"write `{decisions.names['install']}: copy`")
        # For copied files, `src` is on the module search path too.
        files += [] if is_built else [name.removeprefix("src/") for name in files if name.startswith("src/")]
        shown = self.shown if decisions.source.startswith("git+") else str(root)
        # Whoever has chosen `copy` may also have put a folder on PYTHONPATH.
        self._check_modules(files, shown, is_built or decisions.install == "copy")
        if is_built and not self.faults:
            self._build(root, files)
        else:
            self.root = root

    def _build(self, root: Path, files: list[str]) -> None:
        """Build the application's wheel from the folder `root`. If that fails, raise CommandError with a hint
        on how to have the files copied instead.
        """
        names, module = self.decisions.names, self.decisions.module
        try:
            self.package = str(wheel.of_entries(self.entries, self.tools, root))
        except CommandError as error:
            if not isinstance(error, NoVersionError):
                dotted = project.copied_name(files, module)
                also = f" and `{names['module']}: {dotted}`" if dotted != module else ""
                error.hint += f"   # if it is not meant to be built, write `{names['install']}: copy`{also}"
            raise

    def _check_modules(self, files: list[str], shown: str, below: bool) -> None:
        """Add a fault for each configured module that is missing; with `below` it may lie in any folder."""
        for decision, module in (("module", self.decisions.module), ("django", self.decisions.django)):
            is_there = project.has_module(files, module) or (below and project.has_below(files, module))
            # The import on the host shows whether a package has the module.
            listed = self.packages.lock or self.packages.wanted
            is_there = is_there or bool(self.decisions.venv) or project.is_of_package(files, module, listed)
            if module and not is_there:
                modules = ", ".join(project.modules(files)) or "none"
                what = f"`{self.decisions.names[decision]}` is `{module}`"
                message = f"{what}, which is not in {shown}; its modules: {modules}"
                hint = f"ls {shown}" if "://" not in shown else "git ls-files"
                self.faults.append(Fault(message, f"{hint}   # for a package: docs/reference/packages.md"))


def _readable(name: str) -> str:
    return os.fsencode(name).decode(errors="replace")


# For stacks without `stack_state_dir`.
CACHE = "~/.cache/rabbitry"


def sources(
    app: App, stack: StackVariables, locate: Callable[[str], str], collection: Path, run: str = ""
) -> Application:
    """Fetch the source of the application `app`, and return what hosts install for it, as an `Application`.
    `locate` resolves the inventory's paths, and `run` identifies this Ansible run for the cache.

    `collection` is the folder of this collection.
    """
    decisions = Decisions(
        source=app.get("source") or "",
        module=app.get("module") or "",
        requirements=app.get("requirements") or "",
        install=app.get("install") or "auto",
        venv=app.get("venv") or "",
        sample=collection / SAMPLE,
        django=app.get("django_settings") or "",
        exclude=app.get("exclude") or [],
        constraints=app.get("constraints") or [],
        chosen=groups.Chosen(app.get("groups") or (), app.get("extras") or ()),
        names={name: variable_of(app, key) for name, key in KEYS.items()},
        locate=locate,
    )
    cache = Path(locate(stack.get("stack_state_dir") or CACHE)) / "source"
    return resolve(decisions, Tools(cache, app.get("index") or "", run=run))
