"""Gives a copied project the commands and other entry points that it has where it is installed."""

from __future__ import annotations

import configparser
import hashlib
import io
import re
import zipfile
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ...module_utils.host import files
from ...module_utils.virtualenv.requirements import OWN_COMMANDS, SENT, lines, normalised
from . import project, project_folder
from .commands import Tools
from .lock import Packages
from .project_folder import ProjectFolder

# The package has no code, since the release is on Python's module search path. With a name and a version of
# its own it satisfies no requirement, and a new version of the project needs no new virtual environment.
NAME = OWN_COMMANDS
STEM = f"{NAME.replace('-', '_')}-0"
COMMANDS = "console_scripts"
PROGRAMS = (COMMANDS, "gui_scripts")
# The stack's services start with `celery` and `python`, and uv refuses a path or the name of any Python.
RESERVED = re.compile(r"celery|(?:pythonw?|pypy|graalpy)[\d.]*t?|.*/.*")
# uv refuses the whole wheel for a program with another target.
FUNCTION = re.compile(r"[\w.-]+\s*:\s*[\w.-]+(?:\s*\[[^]]+\])?")


def added(packages: Packages, root: Path, names: Sequence[str], tools: Tools) -> Packages:
    """Return `packages` with a wheel that has only the entry points of the project around `root`.

    Those count whose modules are among the release's files `names`. Raises ProjectError and OSError.
    """
    found, listed = project_folder.find(root), packages.lock or packages.wanted
    own = normalised(str((found.contents.document.get("project") or {}).get("name") or ""))
    groups: dict[str, str] = {}
    for group, name, target in sorted(set(_declared(found))):
        is_usable = group not in PROGRAMS or (FUNCTION.fullmatch(target) and not RESERVED.fullmatch(name))
        if is_usable and project.has_below(names, target):
            groups[group] = f"{groups.get(group, '')}{name} = {target}\n"
    if not groups or (own and own in {line.name for line in lines(listed)}):
        return packages
    content = _wheel("".join(f"[{group}]\n{text}" for group, text in groups.items()))
    digest = hashlib.sha256(content).hexdigest()
    sent = f"{digest[:16]}/{STEM}-py3-none-any.whl"
    with tools.locked("commands") as folder:
        if not (path := folder / sent).exists():
            path.parent.mkdir(exist_ok=True)
            files.write(path, content, 0o600)
    text = f"{listed}{NAME} @ file://${{{SENT}}}/{sent}"
    packages = replace(packages, files={**packages.files, sent: str(path)})
    # With one line that has no hash, uv would demand none.
    if packages.lock:
        return replace(packages, lock=f"{text} --hash=sha256:{digest}\n")
    return replace(packages, wanted=f"{text}\n")


def _declared(found: ProjectFolder) -> Iterator[tuple[str, str, str]]:
    """(group, name, `module:function`) for each entry point in pyproject.toml or setup.cfg."""
    document = found.contents.document
    standard, poetry = document.get("project") or {}, (document.get("tool") or {}).get("poetry") or {}
    for table, others in ((standard, "entry-points"), (poetry, "plugins")):
        for group, entries in [(COMMANDS, table.get("scripts")), *_pairs(table.get(others))]:
            for name, target in _pairs(entries):
                # Poetry also takes a table.
                text = (
                    target.get("callable") or target.get("reference") if isinstance(target, dict) else target
                )
                yield group, name, str(text).strip()
    parser = configparser.ConfigParser(interpolation=None)
    with suppress(configparser.Error, UnicodeDecodeError):
        parser.read(found.folder / "setup.cfg", encoding="utf-8")
        for group, text in parser.items("options.entry_points"):
            pairs = (line.partition("=") for line in text.splitlines() if "=" in line)
            yield from ((group, name.strip(), target.strip()) for name, _, target in pairs)


def _pairs(table: object) -> list[tuple[str, object]]:
    return [*table.items()] if isinstance(table, dict) else []


def _wheel(entry_points: str) -> bytes:
    """A wheel with this entry_points.txt; its bytes are the same on every machine."""
    texts = {
        "METADATA": f"Metadata-Version: 2.1\nName: {NAME}\nVersion: 0\n",
        "WHEEL": "Wheel-Version: 1.0\nGenerator: rabbitry\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        "entry_points.txt": entry_points,
    }
    texts["RECORD"] = "".join(f"{STEM}.dist-info/{name},,\n" for name in (*texts, "RECORD"))
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as zipped:
        for name, text in texts.items():
            member = zipfile.ZipInfo(f"{STEM}.dist-info/{name}")
            member.external_attr = 0o100644 << 16
            zipped.writestr(member, text)
    return content.getvalue()
