"""Reads the packages of this host from dpkg's own files, without starting a program."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection
from pathlib import Path

from ..host import files
from .base_manager import NO_LOG, Manager

DATABASE = Path("/var/lib/dpkg")
ABSENT = ("not-installed", "config-files")
_FIELD = re.compile(r"^(Package|Status|Version): (.*)$", re.MULTILINE)
_read: dict[Path, tuple[list[tuple[str, int, int]], dict[str, tuple[str, str]]]] = {}


class Dpkg(Manager):
    """The packages in dpkg's database, on the host whose file system is at `root`."""

    def __init__(self, log: Path = NO_LOG, root: Path = Path("/")) -> None:
        super().__init__(log)
        self.database = root / DATABASE.relative_to("/")

    def packages(self) -> dict[str, tuple[str, str]]:
        """{name: (state, version)} of all packages; states are `installed`, `config-files` …

        The files are parsed again only after changes. Empty on a host without dpkg.
        """
        while (self.database / "status").exists():
            # dpkg writes changes to files in `updates` and soon merges them; one that disappears meanwhile
            # means retry.
            with contextlib.suppress(FileNotFoundError):
                return _read_all(
                    [self.database / "status", *sorted((self.database / "updates").glob("[0-9]*"))]
                )
        return {}

    def present(self) -> set[str]:
        return {name for name, (state, _) in self.packages().items() if state not in ABSENT}

    def installed(self) -> dict[str, str]:
        return {name: version for name, (state, version) in self.packages().items() if state == "installed"}

    def states(self) -> dict[str, str]:
        return {name: state for name, (state, _) in self.packages().items()}

    def provided(self, names: Collection[str]) -> set[str]:
        """The package names among `names` that an installed package of another name provides, as libmagic1t64
        provides libmagic1.
        """
        status = self.database / "status"
        provided_names: set[str] = set()
        for paragraph in status.read_text(encoding="utf-8", errors="replace").split("\n\n") if names else ():
            if " ok installed\n" in paragraph and (
                provides := re.search(r"^Provides: (.*)$", paragraph, re.MULTILINE)
            ):
                provided_names.update(name.split()[0].partition(":")[0] for name in provides[1].split(","))
        return provided_names & set(names)

    def owned_paths(self, name: str) -> set[str]:
        info = self.database / "info"
        lists = [*info.glob(f"{name}.list"), *info.glob(f"{name}:*.list")]
        return {line for path in lists for line in path.read_text(encoding="utf-8").splitlines()}

    def overridden(self) -> set[str]:
        modes = files.text_or_empty(self.database / "statoverride").splitlines()
        # Each diversion has three lines: the path, its new name, and the package that may still use the path.
        diverted = files.text_or_empty(self.database / "diversions").splitlines()[::3]
        return {*(line.split(" ", 3)[-1] for line in modes), *diverted}

    def manual(self) -> set[str]:
        marks = self.database.parent / "apt/extended_states"
        return set(self.installed()) - _having(marks, "Auto-Installed: 1")

    def held(self) -> set[str]:
        return _having(self.database / "status", "Status: hold ")

    def purge_script(self, name: str) -> str:
        return self._scripts(name, "postrm")

    def scripts(self, name: str) -> str:
        return self._scripts(name, "preinst", "postinst", "postrm")

    def _scripts(self, name: str, *kinds: str) -> str:
        paths = [
            path
            for kind in kinds
            for path in (self.database / "info").glob(f"{name}[.:]*")
            if path.suffix == f".{kind}" and path.stem.partition(":")[0] == name
        ]
        return "\n".join(path.read_text(encoding="utf-8", errors="replace") for path in paths)

    def traces(self, name: str) -> list[Path]:
        """Files that a purge of the package may leave: its lock, and the times when its timers last ran."""
        timers = [Path(path).name for path in self.owned_paths(name) if path.endswith(".timer")]
        return [
            Path("/run") / name,
            *(Path("/var/lib/systemd/timers") / f"stamp-{timer}" for timer in timers),
        ]


def _having(path: Path, line: str) -> set[str]:
    """The packages whose paragraph in a file of dpkg or apt has a line that begins with `line`."""
    text = path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""
    paragraphs = (paragraph for paragraph in text.split("\n\n") if f"\n{line}" in paragraph)
    return {value for one in paragraphs for field, value in _FIELD.findall(one) if field == "Package"}


def _read_all(paths: list[Path]) -> dict[str, tuple[str, str]]:
    """Parse dpkg's status files into {package: (state, version)}; later files override earlier ones. Raises
    FileNotFoundError.
    """
    stamp = [(path.name, path.stat().st_mtime_ns, path.stat().st_size) for path in paths]
    database = paths[0].parent
    if database not in _read or _read[database][0] != stamp:
        parsed: dict[str, tuple[str, str]] = {}
        for path in paths:  # the files in `updates` may be old: a killed dpkg has not merged them
            parsed |= _parse(path.read_text(encoding="utf-8", errors="replace"))
        _read[database] = (stamp, parsed)
    return _read[database][1]


def _parse(text: str) -> dict[str, tuple[str, str]]:
    parsed: dict[str, tuple[str, str]] = {}
    name = ""
    for field, value in _FIELD.findall(text):
        if field == "Package":
            name = value
        elif field == "Status":
            state = value.rpartition(" ")[2]
            if parsed.get(name, ("",))[0] != "installed":  # one installed architecture is enough
                parsed[name] = (state, "")
        elif parsed.get(name, ("", "set"))[1] == "":
            parsed[name] = (parsed[name][0], value)
    return parsed
