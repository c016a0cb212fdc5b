"""Reads the files of a project, parses those in Python, and finds out which of them import which others."""

from __future__ import annotations

import ast
import fnmatch
import functools
import os
import platform
import re
import shlex
import warnings
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Any

import tomli
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.error import ProjectError
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.text import decoded

from rabbitry.errors import StackError

# Folders without code of the application, such as tests and the output of tools.
IGNORED = {"node_modules", "site-packages", "__pycache__", "build", "dist", "migrations", "test", "tests"}
# Hidden folders that say how the project runs.
HIDDEN = {".deploy", ".docker", ".env", ".envs"}
# Bytes of the largest file that is read.
LARGEST = 16 * 2**20
# Lines and characters of the longest file of commands or variables, without comments and empty lines.
MOST_LINES, MOST_CHARACTERS = 2000, 100_000
# A folder with more files below it than this, and none in Python, has data such as uploads.
MOST_FILES = 5000
# Folders that projects often add to Python's module search path.
IMPORT_FOLDERS = ("src", "lib", "apps")
TOP = PurePosixPath()
# A dotted module name in a text, as in INSTALLED_APPS.
DOTTED = re.compile(r"[A-Za-z_]\w*(\.[A-Za-z_]\w*)*")


@dataclass(frozen=True)
class SourceFiles:
    """The files below `root`; `names` are their relative paths.

    `unreadable` collects {file: reason} for each file or folder that was needed and could not be read.
    """

    root: Path
    names: frozenset[PurePosixPath]
    unreadable: dict[PurePosixPath, str] = field(default_factory=dict, compare=False)
    _tables: dict[PurePosixPath, dict[str, Any]] = field(default_factory=dict, compare=False, repr=False)
    _parsed: dict[PurePosixPath, ast.Module] = field(default_factory=dict, compare=False, repr=False)
    _code: dict[PurePosixPath, bytes] = field(default_factory=dict, compare=False, repr=False)

    @functools.cached_property
    def _by_name(self) -> dict[str, PurePosixPath]:
        return {str(name): name for name in self.names}

    @classmethod
    def below(cls, root: Path) -> SourceFiles:
        """All files below `root`, except those of tools, tests, virtual environments and data."""
        found: dict[PurePosixPath, list[str]] = {}
        unreadable: dict[PurePosixPath, str] = {}

        def refused(error: OSError) -> None:
            unreadable[PurePosixPath(Path(error.filename).relative_to(root))] = str(error.strerror)

        for folder, folders, files in os.walk(root, onerror=refused):
            relative = PurePosixPath(Path(folder).relative_to(root))
            if "pyvenv.cfg" in files:
                folders.clear()
                continue
            folders[:] = sorted(
                subfolder
                for subfolder in folders
                if subfolder not in IGNORED
                and (subfolder in HIDDEN or not subfolder.startswith(".") or relative.name in HIDDEN)
            )
            found[relative] = files
        return cls(root, frozenset(_without_data(found)), unreadable)

    def after(self, saved: Iterable[PurePosixPath]) -> SourceFiles:
        """The files after some were saved, made or deleted; no other Python file is read or parsed again."""
        changed = set(saved)
        wanted = (name for name in changed if IGNORED.isdisjoint(name.parts[:-1]))
        there = {name for name in wanted if (self.root / name).is_file()}
        return SourceFiles(
            self.root,
            self.names - changed | there,
            _parsed={name: tree for name, tree in self._parsed.items() if name not in changed},
            _code={name: text for name, text in self._code.items() if name not in changed},
        )

    def has(self, name: PurePosixPath) -> bool:
        """Whether the project has this file, also in a folder that `names` leaves out."""
        return name in self.names or os.path.isfile(self.root / name)  # noqa: PTH113 - never raises

    def text(self, name: PurePosixPath) -> bytes:
        """The bytes of a file; none if it is missing, or if it cannot be read, which `unreadable` records."""
        if name in self._code:
            return self._code[name]
        path = self.root / name
        try:
            if not self.has(name):
                return b""
            if path.stat().st_size > LARGEST:
                self.unreadable[name] = f"it is larger than {LARGEST // 2**20} MiB"
            elif not path.is_file():
                self.unreadable[name] = "it is not a regular file"
            elif name.suffix == ".py":
                return self._code.setdefault(name, path.read_bytes())
            else:
                return path.read_bytes()
        except OSError as error:
            self.unreadable[name] = str(error.strerror)
        return b""

    def decoded(self, name: PurePosixPath) -> str:
        """The text of a file in any encoding that `up` reads, with `\\n` at the ends of its lines."""
        try:
            return re.sub(r"\r\n?", "\n", decoded(self.text(name), str(name)))
        except ProjectError as error:
            self.unreadable[name] = str(error).replace(f"`{name}`", "it", 1)
            return ""

    def instructions(self, name: PurePosixPath) -> str:
        """The text of a file of commands or variables; "" if it is too long, which `unreadable` records.

        Each line of such a file depends on those before it, so the time grows faster than the length.
        """
        text = self.decoded(name)
        lines = [line for line in text.split("\n") if re.match(r"\s*+[^#]", line)]
        if len(lines) <= MOST_LINES and sum(map(len, lines)) <= MOST_CHARACTERS:
            return text
        self.unreadable[name] = f"it has more than {MOST_LINES:,} lines or {MOST_CHARACTERS:,} characters"
        return ""

    def toml(self, name: PurePosixPath) -> dict[str, Any]:
        """The parsed TOML file `name`; {} if it is missing or invalid, which `unreadable` records."""
        if name not in self._tables:
            try:
                self._tables[name] = tomli.loads(self.decoded(name))
            except (tomli.TOMLDecodeError, RecursionError) as error:
                self.unreadable[name] = f"it is not valid TOML: {error}"
                self._tables[name] = {}
        return self._tables[name]

    def tree(self, name: PurePosixPath) -> ast.Module:
        """The syntax tree of the file `name`; an empty tree if parsing fails, which `unreadable` records."""
        if name not in self._parsed:
            try:
                with warnings.catch_warnings(action="ignore"):
                    self._parsed[name] = ast.parse(self.text(name))
            except (SyntaxError, ValueError, RecursionError):
                self.unreadable[name] = f"Python {platform.python_version()} cannot parse it"
                self._parsed[name] = ast.Module([], [])
        return self._parsed[name]

    def python(self, word: bytes = b"") -> list[PurePosixPath]:
        """The Python files that contain a word, in upper or lower case; files at the top come first."""
        python_files = (name for name in self.names if name.suffix == ".py")
        matching = (name for name in python_files if not word or word in self.text(name).lower())
        return sorted(matching, key=lambda name: (len(name.parts), name))

    def file_of(self, module: str, path: PurePosixPath = TOP) -> PurePosixPath | None:
        """The file of a dotted module, if the folder `path` is on Python's module search path."""
        name = "/".join([*path.parts, *filter(None, module.split("."))])
        return self._by_name.get(f"{name}/__init__.py".lstrip("/")) or self._by_name.get(f"{name}.py")

    def path_of(self, name: PurePosixPath) -> PurePosixPath:
        """The folder that must be on Python's module search path to import a file.

        This is the first folder above it without an `__init__.py`, or one further up if more of the file's
        own imports are found from there, because packages may have no `__init__.py`. A folder `src` is no
        package, even with an `__init__.py`, unless these imports name it.
        """
        folder = name.parent
        while folder != TOP and folder.name != "src" and folder / "__init__.py" in self.names:
            folder = folder.parent
        above = (folder, *folder.parents)
        possible = [path for path in above if all(map(str.isidentifier, name.relative_to(path).parts[:-1]))]
        tree = self.tree(name)
        own_imports = [module for module, level in imported(tree) if not level]
        own_imports += [text for text in texts(tree) if "." in text and DOTTED.fullmatch(text)]
        return max(
            possible,
            key=lambda path: sum(bool(self.file_of(module, path)) for module in own_imports),
            default=folder,
        )

    def beside(self, name: PurePosixPath, path: PurePosixPath) -> PurePosixPath | None:
        """A folder in `path`, such as `src`, that a file's imports need on the module search path too."""
        own_imports = [module.partition(".")[0] for module, level in imported(self.tree(name)) if not level]
        missing = [module for module in own_imports if not self.file_of(module, path)]
        folders = (path / folder for folder in IMPORT_FOLDERS)
        return next(
            (folder for folder in folders if any(self.file_of(module, folder) for module in missing)), None
        )

    def loaded(
        self, start: Iterable[PurePosixPath], paths: Sequence[PurePosixPath], *, by_name: bool = True
    ) -> list[PurePosixPath]:
        """The files of `start`, and all files of the project that they import, directly or not.

        With `by_name`, modules that texts in the folders of `start` name count too, as in INSTALLED_APPS,
        and so do their submodules that Django and Celery load automatically. A text may also name Python
        files by a relative path or a pattern, as for django-split-settings.
        """
        pending, loaded = list(start), dict[PurePosixPath, None]()
        start_folders = {name.parent for name in pending if by_name}
        while pending:
            name = pending.pop()
            if name in loaded:
                continue
            loaded[name] = None
            tree = self.tree(name)
            for module, level in imported(tree):
                pending += self._imported(module, name.parents[level - 1 : level] if level else paths)
            for text in dict.fromkeys(texts(tree)) if name.parent in start_folders else ():
                if text.endswith(".py") and not text.startswith("*"):
                    pattern = os.path.normpath(name.parent / text.lstrip("/"))
                    included = [self._by_name[one] for one in sorted(fnmatch.filter(self._by_name, pattern))]
                    start_folders.update(file.parent for file in included)
                    pending += included
                elif DOTTED.fullmatch(text) and self._imported(text, paths):
                    parts = ("", ".apps", ".models", ".tasks")
                    pending += [path for part in parts for path in self._imported(text + part, paths)]
        return list(loaded)

    def _imported(self, module: str, paths: Sequence[PurePosixPath]) -> list[PurePosixPath]:
        """The files that are executed when a module is imported: its own and those of its parent packages."""
        parts = module.split(".") if module else []
        modules = [".".join(parts[: count + 1]) for count in range(len(parts))] or [""]
        return [file for one in modules for path in paths if (file := self.file_of(one, path))]


def _without_data(found: Mapping[PurePosixPath, Sequence[str]]) -> Iterator[PurePosixPath]:
    """The paths of the files in {folder: names}, except those below a folder of data.

    A few files directly in such a folder stay, as the `package.json` above many assets.
    """
    counts, with_code = Counter[PurePosixPath](), {TOP}
    for folder, files in found.items():
        counts.update(dict.fromkeys((folder, *folder.parents), len(files)))
        if any(name.endswith(".py") for name in files):
            with_code.update((folder, *folder.parents))
    data = {folder for folder, count in counts.items() if count > MOST_FILES} - with_code
    for folder, files in found.items():
        if data.isdisjoint(folder.parents) and not (folder in data and len(files) > MOST_FILES):
            yield from (folder / name for name in files)


def text_of_file(path: Path) -> str:
    """The text of one file of variables, read as a project's are; StackError if that is not possible."""
    files, name = SourceFiles(path.parent, frozenset()), PurePosixPath(path.name)
    text = files.instructions(name)
    if name in files.unreadable:
        raise StackError(
            f"`{path}` cannot be read: {files.unreadable[name]}", f"ls -l {shlex.quote(str(path))}"
        )
    return text


def at_import(body: Iterable[ast.AST]) -> Iterator[ast.AST]:
    """All nodes that are executed when a module is imported, which leaves out the bodies of functions."""
    pending = list(body)[::-1]
    while pending:
        node = pending.pop()
        if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda) and not is_main(node):
            yield node
            pending += list(ast.iter_child_nodes(node))[::-1]


def statements(body: Iterable[ast.AST]) -> Iterator[ast.AST]:
    """The statements of a module, also below `if`, `try` and `with`, but not in classes and functions."""
    for node in body:
        if isinstance(node, ast.stmt | ast.ExceptHandler) and not is_main(node):
            yield node
            if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
                yield from statements(ast.iter_child_nodes(node))


def is_main(node: ast.AST) -> bool:
    """Whether this is `if __name__ == "__main__":`."""
    return isinstance(node, ast.If) and "__name__" in {
        part.id for part in ast.walk(node.test) if isinstance(part, ast.Name)
    }


def imported(tree: ast.Module) -> Iterator[tuple[str, int]]:
    """(imported module or name, number of leading dots) for each import of a module."""
    for node in statements(tree.body):
        if isinstance(node, ast.Import):
            yield from ((alias.name, 0) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield node.module or "", node.level
            yield from (
                (".".join(filter(None, (node.module, alias.name))), node.level) for alias in node.names
            )


def texts(tree: ast.Module) -> Iterator[str]:
    """All text constants that are evaluated when a module is imported, except empty ones."""
    return filter(None, map(text_of, at_import(tree.body)))


def table(document: object, *keys: str) -> dict[str, Any]:
    """The table below these keys of a TOML or YAML document; {} where there is something else."""
    for key in keys:
        document = document.get(key) if isinstance(document, dict) else None
    pairs = document.items() if isinstance(document, dict) else ()
    return {key: value for key, value in pairs if isinstance(key, str)}


def items(value: object) -> list[Any]:
    """A value of a TOML or YAML document that may be a list, a single item or missing, as a list."""
    return value if isinstance(value, list) else [] if value is None else [value]


def dotted(node: ast.AST | None) -> str:
    """A name with its attributes, such as `os.environ.get`; the part before them is "" if it is no name."""
    if isinstance(node, ast.Attribute):
        return f"{dotted(node.value)}.{node.attr}"
    return node.id if isinstance(node, ast.Name) else ""


def text_of(node: ast.AST | None) -> str:
    """The value of a text constant, "" for anything else."""
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""
