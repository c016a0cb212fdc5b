"""Tells which files the user has saved, and whether Python can read them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from rabbitry.controller import file_changes, programs

# Code and settings. Other files may be the application's own output, whose change must restart nothing.
SOURCE = re.compile(
    r"(?:^|/)(?:\.env(?:\.\w+)?|Procfile(?:\.\w+)?|[^/.#][^/]*\.(?:py|env|toml|ini|cfg|ya?ml|j2|jinja2?|sql)"
    r"|templates/(?:.*/)?[^/.#][^/]*\.(?:html?|txt|xml|md))$"
)
PASSED_OVER = re.compile(r"(?:^|/)(?:\.(?!envs?/)[^/]+|__pycache__|node_modules|site-packages)/")
# Runs in the project's Python, whose syntax may be newer than that of Rabbitry's.
COMPILE = """\
import sys, traceback, warnings
warnings.simplefilter("ignore")
for name in sys.argv[1:]:
    try:
        compile(open(name, "rb").read(), name, "exec", dont_inherit=True)
    except (SyntaxError, ValueError) as error:
        sys.stdout.writelines(traceback.format_exception_only(error))
    except OSError:
        pass
"""


def is_source(name: str) -> bool:
    """Whether the save of a file restarts the processes; `name` is its path in the working folder."""
    return bool(SOURCE.search(name)) and not PASSED_OVER.search(name)


def watch(folder: Path) -> Iterator[list[Path]]:
    """Watch a folder, and yield the source files that were saved, or [] after a moment without a
    change. Watching begins at the first `next`.
    """
    real = folder.resolve()
    for changed in file_changes.below(real):
        # Of a package that was renamed or moved here, only the folder is reported.
        moved = (path / "__init__.py" for path, is_new in changed if is_new)
        paths = (*(path for path, _ in changed), *filter(Path.exists, moved))
        names = {str(path.relative_to(real)) for path in paths}
        yield [folder / name for name in sorted(names) if is_source(name)]


def syntax_errors(python: str, folder: Path, saved: Iterable[Path]) -> str:
    """Compile the saved .py files with the interpreter `python`; returns the syntax errors, or ""."""
    names = [str(path.relative_to(folder)) for path in saved if path.suffix == ".py"]
    if not names or not Path(python).exists():
        return ""
    return programs.run([python, "-IS", "-c", COMPILE, *names[:1000]], folder=folder).output.rstrip()


def forget_bytecode(saved: Sequence[Path]) -> None:
    """Delete the cached bytecode of the saved modules. Python would take a module for unchanged if it was
    saved twice in a second with the same length.
    """
    for path in saved:
        for cached in (path.parent / "__pycache__").glob(f"{path.stem}.*.pyc"):
            cached.unlink(missing_ok=True)
