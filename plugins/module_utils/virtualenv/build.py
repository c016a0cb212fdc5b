"""Builds the virtual environment of an application beside its earlier ones; a failed one is removed."""

from __future__ import annotations

import hashlib
import json
import platform
import re
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ..host import programs, trees
from ..records.ledger import Ledger
from ..releases import archive, repair
from ..releases.error import DeploymentError
from ..releases.manifest import Manifest
from ..releases.side_by_side import VersionedDirectory
from . import contents, kept, pythons, requirements, uv, uv_cache
from .install import PackageInstaller

SCHEMA = 1


@dataclass(frozen=True)
class Recipe:
    """The Python and the packages that a virtual environment is built from. Where these leave a version open,
    that of the environment in use is preferred.

    `lock` is the lock file of the Celery set, and `leading` are the set's direct requirements, such as Celery
    and Flower. `own` is the application's own lock file, which takes precedence; without one, uv resolves the
    application's `requirements` and prefers the versions of `lock`. `package` is the checksum or requirement
    of the application itself if it is installed, and `install` the argument for uv: a wheel's path or the
    requirement. `python` is the path of the interpreter, `version` its version such as 3.13.
    """

    lock: str
    requirements: str
    python: str
    version: str
    own: str = ""
    leading: str = ""
    package: str = ""
    install: str = ""

    @classmethod
    def of(cls, params: Mapping[str, Any], python: pythons.Python) -> Recipe:
        """The recipe for the parameters of the module `venv`."""
        package = params["package"]
        return cls(
            lock=params["lock"],
            requirements=params["requirements"].strip(),
            python=python.path,
            version=python.version,
            own=params["own_lock"].strip(),
            leading=params["leading"],
            package=params["package_digest"] or package,
            install=str(sent_packages_directory(params) / package) if package.endswith(".whl") else package,
        )

    @property
    def digest(self) -> str:
        """A checksum of 16 hexadecimal digits, which patch versions of Python do not change."""
        parts = [SCHEMA, self.lock, self.requirements, self.python, self.version, platform.machine()]
        if self.own or self.requirements or self.package:
            parts += [self.own, self.leading, self.package]
        return hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:16]


def sent_packages_directory(params: Mapping[str, Any]) -> Path:
    """The directory of the package files from the controller; it is removed with the archive beside it."""
    return Path(f"{params['archive'] or ''}.d")


def is_built(environments: VersionedDirectory, recipe: Recipe) -> bool:
    """Whether the environment is complete and its Python still exists."""
    return (
        environments.note(recipe.digest) is not None
        and (environments.path(recipe.digest) / "bin" / "python").exists()
    )


def record_cache(program: uv.Uv, ledger: Ledger) -> None:
    """Record uv's cache directory in the ledger, so that `destroy` removes it, unless the directory exists
    already.
    """
    cache = Path(program.run("cache", "dir").strip())
    if not cache.exists():
        ledger.record("venv", str(cache), path=str(cache), created=True)


def download(home: Path, python: pythons.Python, program: uv.Uv, mirror: str, ledger: Ledger) -> None:
    """Let uv (`program`) download a Python from `mirror` into the application's `home`. Its folder is
    recorded in the ledger first, so that `destroy` also removes an unfinished download.
    """
    folder = home / pythons.FOLDER
    folder.mkdir(mode=0o755, exist_ok=True)
    record_cache(program, ledger)
    ledger.record("venv", str(folder), path=str(folder), created=True)
    ledger.save()
    pythons.download(home, python, program, mirror)


def build(
    environments: VersionedDirectory, recipe: Recipe, program: uv.Uv, ledger: Ledger
) -> list[dict[str, str]]:
    """Build the virtual environment of `recipe` with uv (`program`), at its final path among `environments`,
    since its scripts contain that path. It is removed if the build fails.

    Returns a note on the packages that have another version than in the environment in use.
    """
    record_cache(program, ledger)
    path, old = environments.path(recipe.digest), repair.in_use(environments)
    before = requirements.installed(environments.path(old)) if old else {}
    keeping = _with_versions_of(environments, old, recipe) if old else recipe
    environments.discard(recipe.digest)
    try:
        fill(path, keeping, program)
        Manifest.of(path).save(repair.make_records(environments, recipe.digest, ledger))
    except BaseException:
        environments.discard(recipe.digest)
        raise
    environments.complete(recipe.digest, python=recipe.version, celery_set=kept.series(recipe.lock))
    repair.outdate_services(environments, recipe.digest, ledger)
    if old:
        uv_cache.prune(environments.path(old), path, program)
    return kept.changed_version_notes(before, requirements.installed(path))


def _with_versions_of(environments: VersionedDirectory, old: str, recipe: Recipe) -> Recipe:
    """A copy of the recipe whose lock prefers the package versions of the environment `old`.

    An application that names no package has the set as it is. Old versions may lack wheels for a new Python.
    """
    path, note, wanted = environments.path(old), environments.facts(old), kept.series(recipe.lock)
    has_packages = recipe.own or recipe.requirements or recipe.install
    if not has_packages or note.python not in ("", recipe.version):
        return recipe
    if (had := note.celery_set) is None:  # then its Celery tells, unless the application pins that
        had = wanted if kept.series(recipe.leading) else kept.series(contents.lock_text(path))
    lock = kept.preferred(recipe.lock, path, only_its_own=bool(recipe.own), is_other_set=had != wanted)
    return replace(recipe, lock=lock)


def fill(path: Path, recipe: Recipe, program: uv.Uv) -> None:
    """Create an environment at `path`, and install the recipe's packages, also if uv's cache is damaged."""
    try:
        _install(path, recipe, program)
        is_whole = not contents.truncated(path)
    except DeploymentError as error:
        # Only a failure of uv without a known cause may come from its cache.
        if error.hint or not error.log:
            raise
        is_whole = False
    if not is_whole:
        trees.delete(path)
        _install(path, recipe, replace(program, environment={**program.environment, "UV_NO_CACHE": "1"}))
        if packages := requirements.installed(path):
            with suppress(DeploymentError):  # another uv may use the cache
                program.run("cache", "clean", "--quiet", *packages)
    compile_bytecode(path)
    # uv leaves a lock file that every account can write to.
    (path / ".lock").unlink(missing_ok=True)
    pythons.make_readable(path)


def _install(path: Path, recipe: Recipe, program: uv.Uv) -> None:
    program.run("venv", "--quiet", "--no-project", "--python", recipe.python, str(path))
    path.chmod(0o755)
    installer = PackageInstaller(path, program)
    installer.install(recipe.lock, recipe.own, recipe.requirements, recipe.leading, recipe.install)


def compile_bytecode(path: Path) -> None:
    """Compile the modules of the environment at `path`, since its services cannot write there. The packages'
    own tests are left out, which are half of some.
    """
    words = ["-I", "-m", "compileall", "-qq", "-j0", "-x", "/site-packages/.*/tests?/", str(path / "lib")]
    # A file that does not compile may be a template; errors in real modules show in the import check.
    with suppress(subprocess.TimeoutExpired):
        programs.run([str(path / "bin/python"), *words], uv.DEADLINE, cwd="/", umask=0o022)


def uv_for(params: Mapping[str, Any], home: Path, python: str, ledger: Ledger) -> uv.Uv:
    """Find uv, or install it with the interpreter `python` when the host has none."""
    wanted = f"{params['requirements']}\n{params['own_lock']}"
    environment = uv.environment(params["ca_file"], params["index"], wanted)
    if params["archive"]:
        archive.unpack(archive.entries_in(Path(params["archive"])), sent_packages_directory(params))
        environment[requirements.SENT] = str(sent_packages_directory(params))
    if params["own_lock"]:
        # Search all package indexes for a locked version, and not only the first that has the package.
        environment.setdefault("UV_INDEX_STRATEGY", "unsafe-best-match")
    path = uv.find_uv(params["uv"], home)
    if not path:
        if (home / "uv").exists() and not ledger.find("venv", str(home / "uv")):
            message = f"`{home}/uv` is not Rabbitry's, and uv would be installed in its place"
            raise DeploymentError(message, f"sudo mv {home}/uv {home}/uv.before")
        path = uv.make_uv(home, python, params["uv_lock"], environment)
        ledger.record("venv", str(home / "uv"), path=str(home / "uv"), created=True)
    return uv.Uv(path, environment)


def given(path: str) -> str:
    """Check the existing virtual environment that `celery_app_venv` names, and return its `path`. Raises
    DeploymentError when its Python is missing or too old.
    """
    # Another account may own it, so it is not started here. The trial import starts it as the application.
    minors = (re.search(r"3\.(\d+)", folder.name) for folder in Path(path).glob("lib*/py*"))
    newest = max((int(found[1]) for found in minors if found), default=0)
    if not Path(path, "bin/python").is_file() or (3, newest) < uv.OLDEST:
        raise DeploymentError(
            f"celery_app_venv is `{path}`, which has no Python 3.11 or newer",
            f"{path}/bin/python --version",
        )
    return path
