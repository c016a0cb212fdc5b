"""Finds a Django project's settings module, the one for production, and the directories that it names."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from rabbitry.detect.deployment.process import DEVELOPMENT, PRODUCTION, Stated
from rabbitry.detect.parsing.source_files import DOTTED, SourceFiles, at_import

VARIABLE = "DJANGO_SETTINGS_MODULE"
# Files that name the settings module; those for web servers go first, as they are used in production.
NAMING = ("wsgi.py", "asgi.py", "manage.py")
# Usual names of the module that the others import from.
SHARED = {"base", "common"}


def settings(
    files: SourceFiles, path: PurePosixPath, stated: Stated | None, own: Iterable[PurePosixPath]
) -> Stated | None:
    """The settings module of a process in a Django project, and the file that names it; else None.

    `stated` is the variable in the process's deployment, `own` are the files that the process imports first.
    `path` is the folder on Python's module search path.
    """
    others = [name for name in files.names if name.name in NAMING and path in name.parents]
    others.sort(key=lambda name: (NAMING.index(name.name), len(name.parts), name))
    named = [
        Stated(module, name) for name in (*own, *others) for module in _settings_modules(files.tree(name))
    ]
    for candidate in [stated, *named] if stated else named:
        if DOTTED.fullmatch(candidate.text) and files.file_of(candidate.text, path):
            return Stated(_of_production(files, candidate.text, path), candidate.file, candidate.line)
    return None


def is_understood(files: SourceFiles, names: Iterable[PurePosixPath]) -> bool:
    """Whether one of the files `names` sets a database or a secret key, as Django's settings must."""
    return any(
        isinstance(node, ast.Name)
        and isinstance(node.ctx, ast.Store)
        and node.id in ("DATABASES", "SECRET_KEY")
        for name in names
        for node in at_import(files.tree(name).body)
    )


def directories(files: SourceFiles, names: Iterable[PurePosixPath]) -> dict[str, PurePosixPath]:
    """{directory: file that sets it} for each fixed absolute MEDIA_ROOT or STATIC_ROOT in the files
    `names`.
    """
    found = {}
    for name in (path for path in names if b"_ROOT" in files.text(path)):
        for node in at_import(files.tree(name).body):
            match node:
                case ast.Assign([ast.Name("MEDIA_ROOT" | "STATIC_ROOT")], ast.Constant(str(path))):
                    if re.fullmatch(r"(/\w[\w-]*)+/?", path):
                        found[path.rstrip("/")] = name
    return found


def _settings_modules(tree: ast.Module) -> Iterator[str]:
    """The values that a module gives DJANGO_SETTINGS_MODULE, in calls and assignments."""
    for node in ast.walk(tree):
        words = node.args if isinstance(node, ast.Call) else []
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Subscript):
            words = [node.targets[0].slice, node.value]
        values = [word.value for word in words if isinstance(word, ast.Constant)]
        if len(values) == 2 and values[0] == VARIABLE:
            yield str(values[1])


def _of_production(files: SourceFiles, module: str, path: PurePosixPath) -> str:
    """The module with the production settings that belongs to `module`, or else `module` itself."""
    package, _, last = module.rpartition(".")
    submodules = [f"{module}.{name}" for name in PRODUCTION]
    siblings = [f"{package}.{name}".lstrip(".") for name in PRODUCTION]
    is_empty = not files.tree(files.file_of(module, path) or path).body
    choices = siblings if last in DEVELOPMENT | SHARED else submodules if is_empty else []
    return next((name for name in choices if files.file_of(name, path)), module)
