"""Reads requirements files as pip does, and lists the local package files that hosts need for them."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from pathlib import Path
from urllib.parse import unquote, urlsplit

from ...module_utils.virtualenv import requirements
from ...module_utils.virtualenv.requirements import CONSTRAINTS, HASH, SENT, Line, normalised
from . import own_package, project_folder, wheel
from .commands import Tools
from .error import CommandError, ProjectError
from .package_folder import PackageFolder
from .text import decoded

PROJECT = "pyproject.toml"
INCLUDES = ("-r", "--requirement")
EDITABLE = ("-e", "--editable")
FOLDERS = ("-f", "--find-links", "-i", "--index-url", "--extra-index-url")
ARCHIVES = (".whl", ".tar.gz", ".zip", ".tar.bz2")
OPTION = re.compile(r"(?P<name>--?[a-z-]+)(?:\s*=\s*|\s+|$)(?P<value>.*)", re.S)
# `name[extra] @ place#fragment ; marker`, where only `place` is required.
REFERENCE = re.compile(
    r"(?:(?P<name>[A-Za-z0-9][\w.-]*)\s*(?:\[(?P<wanted>[^]]*)\])?\s*@\s*)?"
    r"(?P<place>[^#\[]+?)(?:\[(?P<extras>[^]]*)\])?(?:#(?P<fragment>[^\s;]*))?(?:\s*;\s*(?P<marker>.*))?",
    re.S,
)
QUOTED = re.compile(r"""^(["'])(.*)\1$""", re.S)
SCHEME = re.compile(r"(?P<scheme>[A-Za-z][A-Za-z0-9+.-]+):")


def option_of(line: Line) -> tuple[str, str]:
    """(name, value) of a line that is an option, such as `-r base.txt`; two empty texts for any other."""
    option = OPTION.fullmatch(line.text)
    return (option["name"], option["value"].strip()) if option else ("", "")


@dataclass
class Reader:
    """Reads requirements files in the folder `top` and below it; `project` is the folder of the project.

    It collects `files`, the package files to send, as {name below the host's directory SENT: path here};
    `origins`, see `lock.refuse_unlocked`; `limits`, the constraints; and `folders`, the package folders.
    """

    project: Path
    top: Path
    tools: Tools
    files: dict[str, str] = field(default_factory=dict)
    origins: dict[str, str] = field(default_factory=dict)
    limits: list[Line] = field(default_factory=list)
    folders: list[PackageFolder] = field(default_factory=list)

    def file(self, path: Path, seen: tuple[Path, ...] = ()) -> list[Line]:
        """Read the lines of a requirements file and of the files that it includes. Raises OSError or
        ProjectError.
        """
        if path in seen:
            raise ProjectError(f"`{path.name}` includes itself", f"grep -n requirement {path}")
        if seen and not path.is_file():
            raise ProjectError(
                f"`{seen[-1].name}` names `{path}`, which is not a file", f"ls -l {path.parent}"
            )
        text = decoded(path.read_bytes(), path.name)
        return self.lines(requirements.lines(text), path.parent, path.name, (*seen, path))

    def lines(
        self, lines: Iterable[Line], base: Path, origin: str, seen: tuple[Path, ...] = ()
    ) -> list[Line]:
        """Rewrite requirement lines so that they work on a host, following includes and replacing local
        paths. Relative paths start at `base`; `origin` names the lines' file.
        """
        result: list[Line] = []
        for line in lines:
            name, value = option_of(line)
            if name in INCLUDES and "://" in value:
                raise ProjectError(
                    f"`{origin}` has the line `{line.text}`, but it can only include files of the project",
                    f"curl --output more.txt {value}   # and write `-r more.txt`",
                )
            if name in INCLUDES:
                result += self.file(base / value, seen)
            elif name in CONSTRAINTS and "://" not in value:
                self.limits += self.file(base / value, seen)
            elif name in FOLDERS:
                result += self._folder(line, value, base, origin)
            elif name and name not in EDITABLE:
                result.append(line)
            else:
                result += self._reference(line, value or line.text, base, origin, bool(name))
        return result

    def pinned(self, lines: list[Line], is_lock: bool) -> list[Line]:
        """Return the requirement `lines` with packages from the project's package folders pinned to their
        hashes. The project's constraints are added unless the lines are a lock (`is_lock`).
        """
        for package_folder in self.folders:
            lines, files = package_folder.pin(lines)
            self.files |= files
        if is_lock:
            return [line for line in lines if not line.text.startswith(CONSTRAINTS)]
        limits = [line for line in self.limits if not line.is_option]
        if limits:
            text = requirements.joined(limits)
            key = hashlib.sha256(text.encode()).hexdigest()[:16]
            with self.tools.locked("constraints") as folder:
                path = folder / f"{key}.txt"
                path.write_text(text, encoding="utf-8")
            lines = [*lines, Line(f"-c {self._sent(path, key)}")]
        return lines

    def _folder(self, line: Line, value: str, base: Path, origin: str) -> list[Line]:
        """Handle a `--find-links` line with the location `value`: note a package folder of the project for
        `pinned` and return [], or return [line] for a URL or a folder on the host.
        """
        path = self._path(value, base)
        is_whole = value.startswith(("/", "file:///"))
        # pip looks for an absolute path on the host, but folders in pyproject.toml are on this machine.
        if path is None or (is_whole and origin != PROJECT and not path.is_relative_to(self.top)):
            return [line]
        self._check(path, line, origin)
        self.folders.append(PackageFolder(path))
        return []

    def _reference(self, line: Line, text: str, base: Path, origin: str, is_editable: bool) -> list[Line]:
        """Rewrite one requirement for a host. A local package that it names is built as a wheel and noted for
        sending; a reference to the project itself is replaced by the project's dependencies.
        """
        parts = REFERENCE.fullmatch(QUOTED.sub(r"\2", HASH.sub("", text).strip()))
        if parts is None:
            return [line]
        location = QUOTED.sub(r"\2", parts["place"].strip())
        is_path = (
            parts["name"]
            or is_editable
            or location.startswith(".")
            or "/" in location
            or location.endswith(ARCHIVES)
        )
        if not is_path:
            return [line]
        path = self._path(location, base)
        if path is None:
            # A host installs the commit itself instead of an editable checkout of it.
            return [replace(line, text=text)] if is_editable else [line]
        self._check(path, line, origin)
        extras = [
            part.strip() for part in (parts["wanted"] or parts["extras"] or "").split(",") if part.strip()
        ]
        if path == self.project:
            dependencies = requirements.lines(own_package.requirements(path, extras, self.tools))
            return self.lines(dependencies, path, PROJECT)
        name, file = self._package(path, parts["fragment"] or "")
        wanted = f"[{','.join(extras)}]" if extras else ""
        text = f"{name}{wanted} @ file://{file}" + (f" ; {parts['marker']}" if parts["marker"] else "")
        return [Line(text, normalised(name))]

    def _package(self, path: Path, fragment: str) -> tuple[str, str]:
        """Build a local package's wheel if needed and note it for sending. Returns (package name, the wheel's
        path on the host).
        """
        subdirectory = re.search(r"subdirectory=([^&]+)", fragment)
        path = path / subdirectory[1] if subdirectory else path
        try:
            built = wheel.of_folder(path, self.tools) if path.is_dir() else wheel.of_archive(path, self.tools)
        except CommandError as error:
            raise CommandError(f"its package `{path.name}`: {error}", error.hint, error.log) from error
        if path.is_dir():
            project = project_folder.find(path)
            self.origins |= {
                name: f"cd {project.workspace} && {command}" for name, command in project.needed.items()
            }
        key = wheel.checksum(built) if built == path else built.parent.name
        return built.name.partition("-")[0], self._sent(built, key)

    def _sent(self, path: Path, key: str) -> str:
        name = f"{key}/{path.name}"
        self.files[name] = str(path)
        return f"${{{SENT}}}/{name}"

    def _path(self, location: str, base: Path) -> Path | None:
        """Return the path on this machine that a requirement's `location` names; None for a URL other than
        `file:`.
        """
        location = location.replace("{root:uri}", ".")
        scheme = SCHEME.match(location)
        if scheme and scheme["scheme"].lower() != "file":
            return None
        path = unquote(urlsplit(location).path) if scheme else location
        # Relative paths start at the project's folder for pip, and at the requirements file for uv.
        existing = next(
            (candidate for candidate in (base / path, self.project / path) if candidate.exists()), base / path
        )
        return existing.resolve()

    def _check(self, path: Path, line: Line, origin: str) -> None:
        if not path.is_relative_to(self.top):
            raise ProjectError(
                f"`{origin}` has the line `{line.text}`, which points outside the source folder, to `{path}`",
                "put it into the project, or name the package by its version or `git+https://…@ref`",
            )
        if not path.exists():
            raise ProjectError(
                f"`{origin}` has the line `{line.text}`, and there is no `{path}`", f"ls {path.parent}"
            )
