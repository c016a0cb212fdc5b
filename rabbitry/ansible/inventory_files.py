"""Finds faults in an inventory's files that Ansible misreads, or reports without the file's name."""

from __future__ import annotations

import codecs
import os
import re
import shlex
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import group_files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.text import as_text

from rabbitry.errors import Fault, StackError, editing
from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.variable_files import from_here

LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
# To parse a file takes a hundred times its size in memory, and a second or more for each megabyte.
MOST_MEGABYTES = 10
# The heading of a group in an INI inventory.
SECTION = re.compile(r"(?m)^\[[\w.:-]+\]")
SUFFIXES = (*group_files.SUFFIXES, ".ini")
# Groups that every inventory has.
ALWAYS = ("all", "ungrouped")
# Unicode spaces and quotes that YAML takes for normal text; they come from word processors and web pages.
BLANKS = "\u00a0\u2002\u2003\u2007\u2009\u200b\u202f\u2060\u3000\ufeff"
QUOTES = "\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u201b\u00ab\u00bb"
# Matches a tab, a Unicode space or a control character where YAML needs a normal space.
MISPLACED = re.compile(
    rf"^ *(?:- *)*(?P<tab>\t)|^[ \t]*(?:- *)?(?:[\w.]+:)? *(?P<blank>[{BLANKS}])"
    r"|(?P<control>[\x01-\x08\x0b\x0c\x0e-\x1f\x7f])",
    re.MULTILINE,
)


def check_files(environment: Environment) -> None:
    """Check the inventory and settings files of an environment; raises StackError with all their faults."""
    own = [environment.settings] if environment.settings else []
    paths = [*files(environment.inventory), *(path for path in own if path.is_file())]
    if faults := [fault for path in paths for fault in faults_in(path)]:
        raise StackError.of(faults)


def secrets_path(environment: Environment) -> Path:
    """The file for an environment's secrets."""
    return group_files.file_for(environment.root / "group_vars", environment.name, new="secrets.yml")


def secrets_remark(environment: Environment) -> str:
    """The comment by which the environment's own file says that it needs the file of secrets."""
    path = secrets_path(environment).relative_to(environment.root)
    return f"# Secrets, such as a database's address, are in {path}."


def require_secrets(environment: Environment) -> None:
    """Raise StackError in a clone that lacks the environment's secrets: the servers would lose them."""
    path, inventory = secrets_path(environment), environment.inventory
    # The clone that has the file may have it with another ending, or in a folder.
    remark = secrets_remark(environment).removesuffix(".yml.")
    if not path.exists() and remark in user_files.text_of(inventory):
        raise StackError(
            f"`{from_here(inventory)}` needs the secrets in `{from_here(path)}`, but this clone does not "
            "have that file",
            "./inv help tls.md   # ask whoever has it to encrypt and commit it; if you need no secrets, "
            f"delete the comment about them in {from_here(inventory)}",
        )


def files(inventory: Path) -> list[Path]:
    """Return the paths of an inventory and of its files in group_vars and host_vars, without the files of
    groups and hosts that the inventory does not have.
    """
    is_folder = inventory.is_dir()
    place = inventory if is_folder else inventory.parent
    own = sorted(inventory.glob("*")) if is_folder else [inventory]
    text = "" if is_folder or _too_large(inventory) else user_files.text_of(inventory)
    # Only a static inventory names all its groups and hosts; a script or a plugin may return any.
    is_static = not is_folder and not os.access(inventory, os.X_OK) and "plugin:" not in text
    named = {*ALWAYS, *re.findall(r"[\w.-]+", text)}
    paths = [path for path in own if path.is_file() and not os.access(path, os.X_OK)]
    for folder in (place / "group_vars", place / "host_vars"):
        for entry in sorted(folder.glob("*")):
            if not is_static or {entry.stem, entry.name} & named:
                paths += [path for path in (entry, *sorted(entry.rglob("*"))) if path.is_file()]
    return [
        path
        for path in paths
        if path == inventory or (path.suffix in SUFFIXES and not path.name.startswith("."))
    ]


def faults_in(path: Path) -> list[Fault]:
    """The faults of one file: its size, its encoding, its YAML, or values that are surely a mistake."""
    if fault := _too_large(path):
        return [fault]
    content, quoted = path.read_bytes(), shlex.quote(str(path))
    if content.startswith(user_files.VAULT):
        return []
    text = as_text(content)
    is_ini = path.suffix not in (".yml", ".yaml", ".json") and SECTION.search(text)
    if b"\0" in content:
        hint = f"(umask 077; iconv -f UTF-16 -t UTF-8 {quoted} >{quoted}.new) && mv {quoted}.new {quoted}"
        return [Fault(f"`{path}` is not in UTF-8 but in UTF-16, which Ansible cannot read", hint)]
    if is_ini and content.startswith(codecs.BOM_UTF8):
        hint = f"(umask 077; tail -c +4 {quoted} >{quoted}.new) && mv {quoted}.new {quoted}"
        return [Fault(f"`{path}` begins with a byte order mark, which Ansible cannot read in INI", hint)]
    for number, line in enumerate(content.splitlines(), 1):
        try:
            line.decode()
        except UnicodeDecodeError as error:
            # Ansible skips such a byte only in a comment line of INI.
            if not (is_ini and line.startswith((b"#", b";"))):
                what = f"the byte {line[error.start]:#x} is not UTF-8; save the file as UTF-8"
                return [_fault(path, number, len(line[: error.start].decode()) + 1, what)]
    return [] if is_ini else faults_in_text(path, text)


def _too_large(path: Path) -> Fault | None:
    """The fault of a file that is too large to be read; None for any other."""
    if (size := path.stat().st_size) <= MOST_MEGABYTES * 10**6:
        return None
    message = f"`{path}` has {size / 10**6:,.1f} MB, but a file of an inventory may have {MOST_MEGABYTES} MB"
    return Fault(message, f"head -c 2000 {shlex.quote(str(path))}   # shows what it was filled with")


def faults_in_text(path: Path, text: str) -> list[Fault]:
    """The faults of the file `path` that do not depend on how its `text` is encoded."""
    if path.suffix not in (".yml", ".yaml"):
        return []
    try:
        root = yaml.compose(text, Loader=LOADER)
    except yaml.MarkedYAMLError as error:
        return [_misplaced(path, text) or _syntax_fault(path, text, error)]
    except yaml.YAMLError as error:
        return [_misplaced(path, text) or _fault(path, 1, 1, str(error).splitlines()[0])]
    if root is not None and not isinstance(root, yaml.MappingNode):
        kind = "a list" if isinstance(root, yaml.SequenceNode) else "a text"
        return [
            _misplaced(path, text)
            or _fault(path, 1, 1, f"the file must be a mapping of names to values, but begins with {kind}")
        ]
    try:
        return list(_likely_mistakes(path, root)) if root is not None else []
    except RecursionError:
        return [_fault(path, 1, 1, "values are nested too deeply, or an alias refers to itself")]


def _misplaced(path: Path, text: str) -> Fault | None:
    """The fault of the first tab, Unicode space or control character; YAML only reports a later effect."""
    match = MISPLACED.search(text)
    if not match:
        return None
    at = match.start(match.lastgroup or 0)
    line, column = text.count("\n", 0, at) + 1, at - text.rfind("\n", 0, at)
    return _fault(path, line, column, f"{_character_name(text[at])} is in a place where YAML needs a space")


def _syntax_fault(path: Path, text: str, error: yaml.MarkedYAMLError) -> Fault:
    """Convert a YAML syntax error to a fault. For an unclosed quote or bracket, the fault names the place
    where it opens.
    """
    mark = error.problem_mark or error.context_mark
    if error.context_mark and re.search("quoted|flow", str(error.context)):
        mark = error.context_mark
    line, column = (mark.line + 1, mark.column + 1) if mark else (1, 1)
    message = ", ".join(filter(None, (error.context, error.problem)))
    if "cannot start any token" in message:
        message = f"a value that begins with `{text.splitlines()[line - 1][column - 1]}` must be in quotes"
    return _fault(path, line, column, message)


def _likely_mistakes(path: Path, node: yaml.Node, ours: bool = False) -> Iterator[Fault]:
    """Yield a fault for each likely mistake below a YAML node: a `{{` template without quotes, or a Unicode
    space or typographic quote at either end of a text in a `stack_` variable.
    """
    line, column = node.start_mark.line + 1, node.start_mark.column + 1
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if isinstance(key, yaml.ScalarNode):
                name = key.value.strip(BLANKS)
                yield from _likely_mistakes(path, key, ours or name != key.value)
                yield from _likely_mistakes(path, value, ours or name.startswith("stack_"))
            else:
                yield _fault(path, line, column, "a value that begins with `{{` must be in quotes")
    elif isinstance(node, yaml.SequenceNode):
        for each in node.value:
            yield from _likely_mistakes(path, each, ours)
    elif ours and isinstance(node, yaml.ScalarNode) and not node.style:
        ends = node.value[:1] + node.value[-1:]
        if character := next((end for end in ends if end in BLANKS + QUOTES), ""):
            kind = "space" if character in BLANKS else "quote"
            yield _fault(
                path, line, column, f"{_character_name(character)} is part of the text, not a {kind} for YAML"
            )


def _character_name(character: str) -> str:
    name = "tab" if character == "\t" else unicodedata.name(character, f"character {ord(character):#04x}")
    return f"`{character}`, a {name.lower()}," if character in QUOTES else f"a {name.lower()}"


def _fault(path: Path, line: int, column: int, what: str) -> Fault:
    return Fault(f"`{path}`, line {line}, column {column}: {what}", editing(path, line=line))
