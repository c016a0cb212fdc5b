"""Finds what a project uses on the developer's machine, and a server will lack."""

from __future__ import annotations

import filecmp
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path, PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.archive import IGNORED_DIRECTORIES
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import (
    dotenv_databases,
    folder,
    git_origin,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import ProjectError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import REDIS_PORT, Need

from rabbitry.detect.deployment import dotenv
from rabbitry.detect.deployment.process import Stage, stage_of
from rabbitry.detect.parsing.source_files import SourceFiles

# {Debian's package: its programs}
PROGRAMS = {
    "ffmpeg": "ffmpeg ffprobe",
    "gdal-bin": "ogr2ogr gdalinfo gdal_translate",
    "gettext": "msgfmt",
    "ghostscript": "gs",
    "git": "git",
    "graphviz": "dot",
    "imagemagick": "convert magick identify mogrify",
    "pandoc": "pandoc",
    "poppler-utils": "pdftotext pdftoppm pdfinfo",
    "tesseract-ocr": "tesseract",
}
PACKAGE_OF = {program: package for package, names in PROGRAMS.items() for program in names.split()}
# Programs that each server has, and those of desktops, which code starts only there.
NOT_ASKED = re.compile(
    r"python[\d.]*|(ba)?sh|env|echo|cat|cp|mv|rm|ls|ln|mkdir|ch(mod|own)|grep|sed|find|tar|gzip|d[uf]|date"
    r"|uname|hostname|sleep|kill|true|cd|which|clear|cls|cmd|start|(xdg-)?open|celery|uvx?|poetry"
)
# The first word of a literal command that is started, and a known program in quotes.
STARTS = re.compile(
    r"""(?:subprocess\.(?:run|call|getoutput)|Popen|check_(?:call|output)|create_subprocess_\w+|os\.system)"""
    r"""\(\s*[\[(]?\s*f?["']([\w./+-]+)["' ]"""
    rf"""|(?:\[\s*|(?i:command|cmd|bin|binary|executable) *= *)f?["']({"|".join(PACKAGE_OF)})["' ](?!\])"""
)
# Files that a browser loads, and templates.
ASSETS = (".css", ".js", ".mjs", ".html", ".wasm")
# Folders whose assets a web framework serves.
SERVED = {"static", "templates"}
# What a running application leaves behind.
OUTPUT = re.compile(r".*\.(log|pid|lock|db|sqlite3?|py[co]?)|.*celerybeat.*")
# The stack has these servers, and replaces Celery's own addresses of them.
STACK_PORTS = ("5672", REDIS_PORT)
# The beginning of an address of this machine, up to its port.
LOCAL = r"(?i)(localhost|127\.0\.0\.1)\W{1,24}(port\W{1,5})?"
# Files that are looked at in each folder that no release has.
MOST_FILES = 2000


@dataclass(frozen=True)
class Evidence:
    """A project's `files`, the folder `source` that is deployed, and the Python files `loaded` at its start.

    `uses` are those of its import, and are empty where only its files could be read. `defaults` are the
    values that the variables of its code have in the user's shell, or else by default.
    """

    files: SourceFiles
    source: PurePosixPath
    loaded: Sequence[PurePosixPath]
    uses: Uses
    defaults: Mapping[str, str]

    def programs(self) -> Iterator[Need]:
        """The programs that the import has started, or that the code starts."""
        found = {
            match[1] or match[2]: f"{file}:{match.string.count(chr(10), 0, match.start()) + 1}"
            for file in self.loaded
            for match in STARTS.finditer(self.files.text(file).decode(errors="replace"))
        }
        for name, at in sorted((found | self.uses.programs).items()):
            short = os.path.basename(name)  # noqa: PTH119
            is_name = re.fullmatch(r"(/[\w./+-]+/)?\w[\w+-]*", name)
            if is_name and not NOT_ASKED.fullmatch(short) and short not in self.uses.commands:
                need: Need = {"kind": "program", "name": name, "at": at}
                yield {**need, "package": PACKAGE_OF[short]} if short in PACKAGE_OF else need

    @cached_property
    def _top(self) -> Path:
        return self.files.root.resolve()

    @cached_property
    def _sent(self) -> set[str]:
        """The paths of a release, from the project's top; none if `up` will refuse the source."""
        with suppress(HintedError, ProjectError):
            return {str(self.source / entry.name) for entry in folder.read(self._top / self.source)}
        return set()

    @cached_property
    def _texts(self) -> dict[str, str]:
        """The code and the templates that a server gets, and the other files of it that the import read."""
        read = (os.path.relpath(path, self._top) for path in self.uses.read)
        loaded = (str(self.source / name) for name in dotenv_databases.LOADED)
        pages = sorted(str(name) for name in self.files.names if name.suffix in (".html", ".jinja", ".j2"))
        names = (*loaded, *read, *map(str, self.loaded), *pages)
        sent = (name for name in names if name in self._sent)
        return {name: self.files.text(PurePosixPath(name)).decode(errors="replace") for name in sent}

    def migrations(self) -> str:
        """The first folder of a release with migrations of Alembic; "" if it has none."""
        folders = (os.path.dirname(name) for name in self._sent if name.endswith("/script.py.mako"))  # noqa: PTH120
        return min((one for one in folders if stage_of(one) != Stage.DEVELOPMENT), default="")

    def _place(self, pattern: str) -> tuple[str, str]:
        """`file:line` and the text of the first line that matches and is no comment; ("", "") if none."""
        for name, text in self._texts.items():
            for found in re.finditer(pattern, text):
                line = text[text.rfind("\n", 0, found.start()) + 1 :].partition("\n")[0]
                if not line.lstrip().startswith("#"):
                    return f"{name}:{text.count(chr(10), 0, found.start()) + 1}", line
        return "", ""

    def unsent_files(self) -> Iterator[Need]:
        """The used files that git ignores or that lie outside of the source, one for each folder."""
        ignored: list[str] = []
        with suppress(ProjectError):
            ignored = git_origin.status(self._top).ignored if self._sent else []
        groups = set[str]()
        for name, at in self._used_files(ignored) if self._sent else ():
            above = next((one for one in ignored if f"{name}/".startswith(f"{one}/")), "")
            is_inside = PurePosixPath(name).is_relative_to(self.source)
            group = above if above not in ("", name) else os.path.dirname(name) or name  # noqa: PTH120
            if (above or not is_inside) and group not in groups:
                groups.add(group)
                need: Need = {"kind": "file", "name": name, "at": at}
                is_alone = above == name and not name.endswith(ASSETS)
                yield {**need, "ignored": group} if is_inside and not is_alone else need

    def _used_files(self, ignored: Sequence[str]) -> Iterator[tuple[str, str]]:
        """(path from the top, what uses it) for files that no release has."""
        yield from ((name, "the import") for name in self.uses.modules if name not in self._sent)
        for path, at in {**self.uses.named, **self.uses.read}.items():
            name = os.path.relpath(path, self._top)
            if not name.startswith("..") and name != ".":
                is_served = path not in self.uses.read and re.search(r"(?i)static|template|asset", at)
                below = self._unsent_below(name) if is_served or Path(path).is_file() else ()
                used = (one for one in below if one == name or one.endswith(ASSETS))
                # The variables of a `.env` are asked for one by one.
                yield from ((one, at) for one in used if ".env" not in one)
        words = "\n".join(self._texts.values()) if ignored else ""
        for top in ignored:
            names = [*self._unsent_below(top)]
            for name in () if any(map(self._is_collected, names)) else names:
                is_asset, end = name.endswith(ASSETS), _end(name)
                pattern = re.escape(end) if is_asset else rf"(open|load\w*|read\w*)\(.*{re.escape(end)}[\"']"
                at, line = self._place(pattern) if end in words else ("", "")
                if at and not re.search(r"""["'][wax]b?\+?["']|\.write""", line):
                    yield name, at
                elif is_asset and SERVED.intersection(name.split("/")[:-1]):
                    yield name, "the web server"

    def _is_collected(self, name: str) -> bool:
        """Whether a file is Django's own or a copy of a sent asset, as in the folder of `collectstatic`."""
        original = self._assets.get(_end(name))
        is_copy = original and filecmp.cmp(self._top / name, self._top / original)
        return "/admin/css/" in name or bool(is_copy)

    @cached_property
    def _assets(self) -> dict[str, str]:
        return {
            _end(name): name for name in self._sent if name.endswith(ASSETS) and (self._top / name).is_file()
        }

    def _unsent_below(self, name: str) -> Iterator[str]:
        """The files at or below a path that no release has, and that the application has not made."""
        count, top = 0, self._top / name
        for place, folders, files in os.walk(top) if top.is_dir() else [(str(top.parent), [], [top.name])]:
            relative = Path(place).relative_to(self._top)
            if (
                "pyvenv.cfg" in files
                or count > MOST_FILES
                or IGNORED_DIRECTORIES.intersection(relative.parts)
            ):
                folders.clear()
                continue
            folders.sort()
            count += len(files)
            for path in (Path(place, file) for file in sorted(files)):
                is_output = OUTPUT.fullmatch(path.name) or re.search(r"site-packages/|\.egg-info/", str(path))
                is_made = is_output or any(path.is_relative_to(one) for one in self._written)
                if not is_made and str(relative / path.name) not in self._sent and path.is_file():
                    yield str(relative / path.name)

    @cached_property
    def _written(self) -> list[str]:
        # An application that makes a folder can start without what it has stored there.
        kept = {self._top / folder for name in self._sent for folder in PurePosixPath(name).parents}
        made = (path for path in self.uses.made if Path(path) not in kept)
        return [path for path in (*self.uses.written, *made) if not self._top.is_relative_to(path)]

    def paths(self) -> Iterator[Need]:
        """The paths in a sent file that are a database's, are in the user's home, or were read."""
        homes = [str(path) for path in (self._top, Path.home()) if len(path.parts) > 1]
        pattern = rf"(?<![\w.-])(?:{'|'.join(map(re.escape, homes))})/[\w./+@-]*"
        spelt = (path for text in self._texts.values() for path in re.findall(pattern, text))
        read = (path for path in self.uses.read if not path.startswith(("/dev/", "/proc/", "/sys/", "/tmp/")))
        for path in dict.fromkeys((*filter(os.path.lexists, (*spelt, *read)), *self.uses.databases)):
            yield from self._spelt("path", path, rf"(?<![\w.-]){re.escape(path)}", path)

    def addresses(self) -> Iterator[Need]:
        """The servers on this machine that the application uses, except where the stack replaces them."""
        for port in sorted({*self.uses.ports, *self.uses.named_ports} - {*STACK_PORTS}):
            for need in self._spelt("address", f"localhost:{port}", LOCAL + rf"{port}\b", f":{port}"):
                yield need if port in self.uses.ports else {**need, "optional": True}
        values = (*self.defaults.values(), *(text for name, text in self._texts.items() if ".env" in name))
        is_variable = any(REDIS_PORT in text or "redis://" in text for text in values)
        is_variable |= any("REDIS" in name for name in self.defaults)
        if (client := self.uses.ports.get(REDIS_PORT, "")) not in ("", "result_backend") and not is_variable:
            yield {"kind": "address", "name": f"localhost:{REDIS_PORT}", "at": client}

    def _spelt(self, kind: str, name: str, pattern: str, part: str) -> Iterator[Need]:
        """The need for what a sent file spells like `pattern`, with the variable that can replace it."""
        at, line = self._place(pattern)
        names = [one for one, text in self.defaults.items() if part in text and one in line]
        names += (
            re.findall(r"^(?:export +)?(\w+) *=", line) if dotenv.NAME.search(at.partition(":")[0]) else []
        )
        need: Need = {"kind": kind, "name": name, "at": at}
        yield from [{**need, "variable": names[0]} if names else need] if at else []


def _end(name: str) -> str:
    """A file with its folder, as code and templates name it."""
    return "/".join(name.split("/")[-2:])
