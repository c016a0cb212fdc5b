"""Records what a task reads on the controller, so that a command can tell whether its result still holds.

It is recorded as it happens, so it does not matter which lookup or filter reads it, nor whether the template
came from a vault. Python's audit events tell the opened files and the compiled templates. There is no event
for `os.environ`, `os.stat` and `os.lstat`, so these are wrapped, in the task's own process.
"""

from __future__ import annotations

import os
import re
import stat
import sys
import sysconfig
from collections import UserDict
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import Any, TypedDict

from .collection import COLLECTION

# Python's own files, the installed packages and our plugins, whose versions the command knows.
PASSED_OVER = [sysconfig.get_path(name) for name in ("stdlib", "platstdlib", "purelib", "platlib")]
PASSED_OVER += [str(Path(__file__).parents[1])]
TEMPORARY = re.compile(r"__pycache__|\.ansible_lockfile$")
KERNEL = ("/dev/", "/proc/", "/sys/")
# The module of a plugin that can give variables a value.
PLUGIN = re.compile(r"ansible(?:_collections\.\w+\.\w+)?\.plugins\.(lookup|filter|test|vars|inventory)\.(.+)")
# Ansible's own lookups and inventory plugins that read nothing but variables, files and the environment.
# `script` is always loaded, and runs only for an executable inventory, which the command sees.
RECORDED = {
    "lookup": {
        *("env", "file", "password", "template", "unvault", "first_found", "fileglob", "ini", "csvfile"),
        *("vars", "varnames", "dict", "inventory_hostnames"),
    },
    "inventory": {"auto", "yaml", "ini", "toml", "host_list", "script"},
}
# In the Python code that Jinja makes of a template, each name of a variable, function or filter is in quotes.
TEMPLATE = "from jinja2.runtime import"
NAME = re.compile(r"'(?:ansible\.builtin\.|ansible\.legacy\.)?(\w+)'")
# The time and chance.
CHANGING = {"now", "strftime", "template_run_date", "random", "shuffle", "lipsum", "password_hash"}
# These depend on chance or on the mounted disks, and are usual names of variables too.
CHANGING_FILTER = re.compile(r"\.(?:filters|tests)\['[\w.]*\b(vault|(?:is_)?mount|(?:is_)?same_file)'\]")
# By these a template can use a variable without naming it.
ANY_VARIABLE = {"vars", "varnames", "hostvars"}


class Read(TypedDict):
    """What a run has read on the controller: paths and names, and no values."""

    opened: list[str]
    """The files and folders that were opened for anything but the applications' sources."""
    for_sources: list[str]
    tested: dict[str, str]
    """The `kind` of each path of which it was asked whether it exists, or what it is."""
    stored: list[str]
    """The paths below the state folder that were opened or tested; they are in none of the above."""
    environment: list[str]
    """The names of environment variables."""
    unrecorded: list[str]
    """What may give another value without a change of all these, such as `lookup pipe`."""


class Reads:
    """Records what this process reads from now on."""

    def __init__(self) -> None:
        self._opened: set[str] = set()
        self._for_sources: set[str] = set()
        self._tested: set[str] = set()
        self._environment: set[str] = set()
        self._templates: set[str] = set()
        self._files = self._opened
        sys.addaudithook(self._hear)
        os.environ = _Environment(os.environ, self._asked_for)  # type: ignore[assignment]  # noqa: B003
        os.stat, os.lstat = self._testing(os.stat), self._testing(os.lstat)

    def of_sources(self) -> AbstractContextManager[None]:
        """A block that reads the applications' sources; only its opened files and folders count."""
        return self._only_files(self._for_sources)

    def paused(self) -> AbstractContextManager[None]:
        """A block whose reads do not count, such as those for running git or a module."""
        return self._only_files(set())

    def result(self, without: Sequence[str], state: Path | None = None) -> Read:
        """What was read so far, except below the folders `without`. A run writes to its `state` folder."""
        with self.paused():
            outside = [*without, str(state)] if state else without
            opened, for_sources, tested = (
                _inputs(paths, outside) for paths in (self._opened, self._for_sources, self._tested)
            )
            stored = set(_inputs(self._opened | self._tested, without)).difference(opened, tested)
            unrecorded = {*_unrecorded_plugins(), *(CHANGING & self._names())}
            unrecorded |= {name for code in self._templates for name in CHANGING_FILTER.findall(code)}
            unrecorded |= {path for path in opened if _is_stream(path)}
            return {
                "opened": opened,
                "for_sources": [path for path in for_sources if not path.startswith(KERNEL)],
                "tested": {path: kind(path) for path in tested},
                "stored": sorted(stored),
                "environment": sorted(self._environment),
                "unrecorded": sorted(unrecorded),
            }

    def unused(self, variables: Iterable[str]) -> list[str]:
        """Those of Ansible's `variables` that no template can have used so far."""
        names = self._names()
        return [] if names & ANY_VARIABLE else sorted(set(variables) - names)

    def _names(self) -> set[str]:
        return {name for code in self._templates for name in NAME.findall(code)}

    @contextmanager
    def _only_files(self, files: set[str]) -> Iterator[None]:
        before, self._files = self._files, files
        try:
            yield
        finally:
            self._files = before

    def _hear(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in ("os.scandir", "os.listdir") or (
            event == "open" and arguments[2] & (os.O_ACCMODE | os.O_DIRECTORY) == os.O_RDONLY
        ):
            self._files.update(_text(arguments[0]))
        elif event == "compile":
            self._templates.update(code for code in _text(arguments[0]) if TEMPLATE in code)

    def _asked_for(self, name: str) -> None:
        if self._files is self._opened:
            self._environment.add(name)

    def _testing(self, function: Callable[..., os.stat_result]) -> Callable[..., os.stat_result]:
        def test(path: Any, **options: Any) -> os.stat_result:
            if self._files is self._opened:
                self._tested.update(_text(path))
            return function(path, **options)

        return test


class _Environment(UserDict[str, str]):
    """The environment variables, which tell `hear` each name that is asked for."""

    def __init__(self, variables: Any, hear: Callable[[str], None]) -> None:
        self.data, self._hear = variables, hear

    def __getitem__(self, name: str) -> str:
        self._hear(name)
        return self.data[name]

    def __contains__(self, name: object) -> bool:
        self._hear(str(name))
        return name in self.data

    def copy(self) -> Any:
        return dict(self)


def merged(reads: Sequence[Read]) -> Read:
    """What several tasks have read together."""
    return {
        "opened": sorted({path for one in reads for path in one["opened"]}),
        "for_sources": sorted({path for one in reads for path in one["for_sources"]}),
        "tested": {path: found for one in reads for path, found in one["tested"].items()},
        "stored": sorted({path for one in reads for path in one["stored"]}),
        "environment": sorted({name for one in reads for name in one["environment"]}),
        "unrecorded": sorted({name for one in reads for name in one["unrecorded"]}),
    }


def kind(path: str) -> str:
    """What is at `path`, as the first letter of `ls -l` or "" for nothing, and where a link leads."""
    found = ""
    with suppress(OSError, ValueError):
        found = stat.filemode(Path(path).stat().st_mode)[0]
    with suppress(OSError, ValueError):
        found += f" {Path(path).readlink()}"
    return found


def _is_stream(path: str) -> bool:
    """Whether `path` is a pipe, a device or a file of the kernel, which changes without a trace."""
    return kind(path)[:1] in ("p", "c", "b", "s") or os.path.realpath(path).startswith(KERNEL)


def _text(given: object) -> list[str]:
    """A path or source code as text; nothing for a descriptor or a syntax tree."""
    return [os.fsdecode(given)] if isinstance(given, (str, bytes, os.PathLike)) else []


def _inputs(paths: Iterable[str], without: Sequence[str]) -> list[str]:
    """`paths` as sorted absolute paths, except Python's own files and those below a folder in `without`."""
    forms = (os.path.abspath, os.path.realpath)
    folders = tuple(f"{form(folder)}/" for folder in (*PASSED_OVER, *without) for form in forms)
    found = {str(Path(path).absolute()) for path in list(paths) if not TEMPORARY.search(path)}
    return sorted(path for path in found if not f"{path}/".startswith(folders))


def _unrecorded_plugins() -> Iterator[str]:
    """Each plugin that Ansible has loaded and that may run a program or ask a server, as `KIND NAME`."""
    ansible = Path(sys.modules["ansible"].__path__[0]).resolve()
    for name, module in list(sys.modules.items()):
        if (plugin := PLUGIN.fullmatch(name)) and (file := getattr(module, "__file__", None)):
            sort, path = plugin[1], Path(file).resolve()
            is_recorded = path.is_relative_to(ansible) and path.stem in RECORDED.get(sort, [path.stem])
            if not is_recorded and not path.is_relative_to(COLLECTION / "plugins"):
                yield f"{sort} {path.stem}"
