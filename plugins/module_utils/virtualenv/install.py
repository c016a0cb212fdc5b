"""Installs packages into a new virtual environment, from lock files or by resolving requirements."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from ..releases.error import DeploymentError
from . import requirements, uv
from .requirements import Line

# The message of `uv pip check` about a missing dependency.
COMPLAINT = re.compile(r"The package `(?P<name>[^`]+)` requires `(?P<need>[^`]+)`,? but (?P<found>.+)")
# Taken where a package needs setuptools and nothing pins it. Such packages mostly import its pkg_resources,
# which version 81 is the last to have, and which Python's own environments and images brought until 3.11.
SETUPTOOLS = "setuptools==80.10.2"


class PackageInstaller:
    """Installs packages into the environment at `path`; raises DeploymentError with uv's error message."""

    def __init__(self, path: Path, program: uv.Uv) -> None:
        self.path = path
        self.program = program

    def install(self, lock: str, own: str, wanted: str, leading: str, application: str) -> None:
        """Install the packages of the application's `own` lock file, or else resolve its requirements
        `wanted`, or else install only the stack's `lock` of Celery packages. `leading` are that lock's direct
        requirements, and `application` is the application's own package or "".

        `lock`, `own`, `leading` and `application` are `lock`, `own`, `leading` and `install` of a Recipe.
        """
        if own:
            self.install_own_lock(own, leading, lock, application)
        elif wanted or application:
            self.install_resolved(wanted, leading, lock, application)
        else:
            self._sync(requirements.lines(lock), "--require-hashes")

    def install_own_lock(self, own: str, leading: str, lock: str, application: str) -> None:
        """Install the packages of the application's `own` lock file, then those that only the stack's Celery
        `lock` has, then the package `application`. `leading` are the direct requirements of `lock`.

        Where versions of `lock` do not work with the application's packages, uv resolves `leading` again. The
        application itself is installed last and without its dependencies, because its lock has them.
        """
        own_lines = requirements.lines(own)
        self._sync(own_lines)
        installed = set(requirements.installed(self.path))
        listed = (line for line in own_lines if line.name not in ("", requirements.OWN_COMMANDS))
        if installed <= {requirements.OWN_COMMANDS} and (skipped := next(listed, None)):
            raise DeploymentError(
                "no package in the application's lock file applies to this Python and system: for example, "
                f"`{skipped.name}` is only for `{skipped.marker}`",
                "set celery_app_python to the version that the lock was made for",
            )
        added = self._add(own_lines, requirements.lines(lock), installed)
        if self._unmet(added):
            pinned = [line for line in own_lines if line.version]
            with (
                self._file([*_options(own_lines), *requirements.lines(leading)]) as leading_file,
                self._file(pinned) as own,
            ):
                added = self._add(
                    own_lines, self._compile(lock, leading_file, "--constraint", own), installed
                )
        added += self._install(application)
        self._write_lock(requirements.joined([*own_lines, *added]))
        self._compare(own_lines, installed)
        for unmet in self._unmet(added):
            need = re.split(r"[^A-Za-z0-9._-]", unmet["need"])[0]
            raise DeploymentError(
                f"`{unmet['name']}` needs `{unmet['need']}`, but with your lock {unmet['found']}",
                f"uv lock --upgrade-package {need}   # or the command that updates your lock",
            )

    def _compare(self, own: list[Line], from_own: set[str]) -> None:
        """Raise DeploymentError if a package is not installed in the version that the application's lock
        `own` pins. `from_own` are the packages that this lock has installed.
        """
        versions = requirements.installed(self.path)
        for line in requirements.unmet(own, versions):
            if not line.marker or line.name in from_own:
                found = f"{versions[line.name]} is" if line.name in versions else "it is not"
                raise DeploymentError(
                    f"the application's lock has {line.name} {line.version}, and {found} installed",
                    "env | grep ^UV_; cat /etc/uv/uv.toml   # a setting of uv may override the lock",
                )

    def install_resolved(self, wanted: str, leading: str, lock: str, application: str) -> None:
        """Resolve and install the application's requirements `wanted`, its package `application` and the
        stack's requirements `leading`, such as Celery. The versions in the stack's `lock` are kept where they
        fit.
        """
        lines = requirements.lines(wanted)
        wheel = Path(application).name if application.endswith(".whl") else ""
        with self._file(lines) as requirements_file, self._file(requirements.lines(leading)) as leading_file:
            arguments = [requirements_file, leading_file]
            if application:
                arguments.append(str(Path(requirements_file).with_name("application.in")))
                Path(arguments[-1]).write_text(f"{application}\n", encoding="utf-8")
            options = ("--no-emit-package", _name(wheel)) if wheel else ()
            resolved = self._compile(lock, *options, *arguments)
        self._sync([*_options(lines), *resolved])
        if wheel:
            self._install(application)

    def _compile(self, preferred: str, *arguments: str) -> list[Line]:
        """Resolve the requirements files in `arguments`, with the versions of `preferred` where they fit."""
        options = ("--no-header", "--no-annotate", "--generate-hashes", "--no-strip-extras")
        # uv keeps the versions that the output file already has, if they fit.
        lines = requirements.lines(preferred)
        lines += [] if any(line.name == "setuptools" for line in lines) else requirements.lines(SETUPTOOLS)
        with self._file(lines) as output_file:
            self._pip("compile", *options, "--output-file", output_file, *arguments)
            return requirements.lines(Path(output_file).read_text(encoding="utf-8"))

    def _add(self, sources: list[Line], lines: list[Line], installed: set[str]) -> list[Line]:
        """Install those requirements in `lines` whose package is not `installed`, and return them. Package
        indexes come from the options in `sources`.
        """
        added = [line for line in lines if line.name not in installed and not line.is_option]
        if added:
            with self._file([*_options(sources), *added]) as file:
                self._pip("install", "--no-deps", "--requirement", file)
        return added

    def _install(self, application: str) -> list[Line]:
        """Install the application itself; returns it as a line of a lock file."""
        if not application:
            return []
        before = set(requirements.installed(self.path))
        with self._file(requirements.lines(application)) as file:
            self._pip("install", "--no-deps", "--requirement", file)
        added = requirements.installed(self.path).keys() - before
        return [Line(Path(application).name, name) for name in added]

    def _sync(self, lines: list[Line], *options: str) -> None:
        strict = ("--require-hashes",) if requirements.are_hashed(lines) and not options else options
        with self._file(lines) as file:
            self._pip("sync", *strict, file)
        self._write_lock(requirements.joined(lines))

    def _pip(self, action: str, *words: str) -> None:
        self.program.run("pip", action, "--quiet", "--python", str(self.path / "bin" / "python"), *words)

    def _write_lock(self, text: str) -> None:
        """Write lock.txt for people to read; without options, which may have passwords."""
        lines = [line for line in requirements.lines(text) if not line.is_option]
        (self.path / "lock.txt").write_text(requirements.joined(lines), encoding="utf-8")

    def _unmet(self, added: list[Line]) -> list[re.Match[str]]:
        """The complaints of `uv pip check`, as regex matches, about unmet dependencies of the packages
        `added`; those about packages of the application's own lock are left out.
        """
        try:
            self.program.run("pip", "check", "--python", str(self.path / "bin" / "python"))
        except DeploymentError as error:
            complaints = [complaint for line in error.log if (complaint := COMPLAINT.search(line))]
            names = {line.name for line in added}
            return [match for match in complaints if requirements.normalised(match["name"]) in names]
        return []

    @contextmanager
    def _file(self, lines: Iterable[Line]) -> Iterator[str]:
        """A temporary file with these lines, readable only by its owner, as an index may have a password."""
        with tempfile.TemporaryDirectory(prefix="rabbitry-") as folder:
            path = Path(folder) / "requirements.txt"
            path.write_text(requirements.joined(lines), encoding="utf-8")
            yield str(path)


def _options(lines: list[Line]) -> list[Line]:
    """The options among the lines, such as indexes, which apply to all packages."""
    return [line for line in lines if line.is_option]


def _name(wheel: str) -> str:
    return requirements.normalised(wheel.partition("-")[0])
