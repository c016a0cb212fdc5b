"""Finds a Django project's settings module, the one for production, and the directories that it names."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from rabbitry.detect.deployment.process import DEVELOPMENT, PRODUCTION, Stated
from rabbitry.detect.parsing.source_files import DOTTED, SourceFiles

VARIABLE = "DJANGO_SETTINGS_MODULE"
NAMED = re.compile(rf"""(?m)^(?![ \t]*#).*{VARIABLE}["']\]?\s*[,=]\s*["']([\w.]+)["']""")
FOLDER = re.compile(r"""(?m)^[ \t]*(?:MEDIA|STATIC)_ROOT *= *["']((?:/\w[\w-]*)+)/?["']\s*(?:#|$)""")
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
        Stated(module, name)
        for name in (*own, *others)
        for module in NAMED.findall(files.text(name).decode(errors="replace"))
    ]
    for candidate in [stated, *named] if stated else named:
        if DOTTED.fullmatch(candidate.text) and files.file_of(candidate.text, path):
            return Stated(_of_production(files, candidate.text, path), candidate.file, candidate.line)
    return None


def directories(files: SourceFiles, names: Iterable[PurePosixPath]) -> dict[str, PurePosixPath]:
    """{directory: file that sets it} for each fixed absolute MEDIA_ROOT or STATIC_ROOT in the files
    `names`.
    """
    return {
        path: name for name in names for path in FOLDER.findall(files.text(name).decode(errors="replace"))
    }


def _of_production(files: SourceFiles, module: str, path: PurePosixPath) -> str:
    """The module with the production settings that belongs to `module`, or else `module` itself."""
    package, _, last = module.rpartition(".")
    submodules = [f"{module}.{name}" for name in PRODUCTION]
    siblings = [f"{package}.{name}".lstrip(".") for name in PRODUCTION]
    is_empty = not files.tree(files.file_of(module, path) or path).body
    choices = siblings if last in DEVELOPMENT | SHARED else submodules if is_empty else []
    return next((name for name in choices if files.file_of(name, path)), module)
