"""Decides which value each variable of a project gets, or whether the user is asked for one."""

from __future__ import annotations

import enum
import re
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, replace
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import is_secret, may_be_secret
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import open_variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import (
    development_values,
    dotenv_databases,
)

from rabbitry.detect import database, stack_values
from rabbitry.detect.deployment import dotenv
from rabbitry.detect.deployment.dotenv import EXAMPLE
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.environment import COMPUTED, Variable
from rabbitry.detect.parsing.source_files import SourceFiles

DEBUG = re.compile(r"(\w+_)?DEBUG(_MODE)?")
DOMAIN = re.compile(r"((APP|DJANGO|SITE)_)?(ALLOWED_HOSTS?|DOMAIN|DOMAIN_NAME)")
OPAQUE = re.compile(r"(UR[LI]|ID)S?$", re.I)
# {setting: folder beside the code} for a variable whose default is a path in a container.
FOLDERS = {"MEDIA_ROOT": "media", "STATIC_ROOT": "staticfiles"}


class Kind(enum.Enum):
    """Whether an environment variable's value was found or is left to the user, as its comment says."""

    FOUND = "from"
    DOMAIN = "your domain,"
    NEEDED = open_variables.NEEDED
    OPEN = open_variables.OPEN
    DEVELOPMENT = open_variables.DEVELOPMENT
    SENT = "replaces the value of"
    ADDRESS = "if it is for this server,"
    DOTENV = "only in .env,"
    PERHAPS = "perhaps needed,"
    LEFT_OUT = "left out,"


@dataclass(frozen=True)
class Entry:
    """A variable for stack_app_environment; unless `is_live`, written as a comment with a sample value."""

    name: str
    value: Stated
    kind: Kind = Kind.FOUND
    is_secret: bool = False
    """Whether the user has to give a value that may be a secret."""

    @property
    def is_live(self) -> bool:
        return self.kind in (Kind.FOUND, Kind.DOMAIN)


@dataclass(frozen=True)
class Witnesses:
    """What a project says about its variables outside of its code.

    `deployed` are the values of a deployment that is not for development, `stated` these and all examples,
    `own` those of a `.env` that its code loads. `hosts` are the names of its containers,
    `scheme` and `driver` are those of its database. `before` are the values that its processes had without
    loading them, and `quoted` those of their names that stand in quotes in its code. `working` are those
    that its import has read from the user's shell.
    """

    deployed: Mapping[str, Stated]
    stated: Mapping[str, Stated]
    own: Mapping[str, str]
    hosts: frozenset[str]
    django: bool
    scheme: str
    driver: str
    before: Mapping[str, Stated]
    quoted: frozenset[str]
    working: Mapping[str, str]


def entries(variables: Sequence[Variable], witnesses: Witnesses) -> Iterator[Entry]:
    """An Entry of stack_app_environment for each environment variable that needs one, sorted by name.
    `variables` are those that the code reads; `witnesses` has the values in deployment and `.env` files.
    """
    for entry in _entries(variables, witnesses):
        is_asked = entry.kind in (Kind.NEEDED, Kind.OPEN, Kind.DOTENV)
        is_asked |= entry.kind == Kind.PERHAPS and is_secret(entry.name)
        yield replace(entry, is_secret=is_asked and _may_be_secret(entry.name, witnesses))


def _may_be_secret(name: str, witnesses: Witnesses) -> bool:
    """Whether the value of the variable `name` may be a secret: it may, unless the project shows a harmless
    one. An example shows nothing about an address or an identifier, in which it leaves the secret out.
    """
    stated = [one for one in (witnesses.before.get(name), witnesses.stated.get(name)) if one and one.text]
    is_telling = not OPAQUE.search(name)
    texts = [one.text for one in stated if is_telling or not EXAMPLE.search(one.file.name)]
    texts += [witnesses.own[name]] if name in witnesses.own else []
    return is_secret(name) or not texts or any("$" in text or may_be_secret(name, text) for text in texts)


def _entries(variables: Sequence[Variable], witnesses: Witnesses) -> Iterator[Entry]:
    given = stack_values.GIVEN | (stack_values.GIVEN_TO_DJANGO if witnesses.django else set())
    read = {variable.name: variable for variable in variables}
    examples = {name: stated.text for name, stated in witnesses.stated.items()}
    addresses = stack_values.addresses(variables, {**examples, **witnesses.working}, witnesses.own)
    for name in sorted({*read, *witnesses.stated, *witnesses.before} - given):
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", name):
            continue
        variable, stated = read.get(name), witnesses.stated.get(name) or witnesses.before.get(name)
        address, is_certain = addresses.get(name, (None, False))
        entry = _live(variable, witnesses, address if is_certain else address and "") if variable else None
        if variable and (mode := _development_mode(variable, entry, witnesses)):
            yield Entry(name, mode, Kind.DEVELOPMENT)
        elif entry:
            yield entry
        elif variable and witnesses.scheme and database.chooses_sqlite(variable):
            yield Entry(name, Stated("", variable.file, variable.line), Kind.NEEDED)
        elif variable and (variable.is_needed or variable.may_be_needed) and name not in witnesses.own:
            kind = Kind.NEEDED if variable.is_needed or name in witnesses.working else Kind.PERHAPS
            yield Entry(name, Stated(_sample(name, stated), variable.file, variable.line), kind)
        elif variable and variable.is_needed:
            yield Entry(name, Stated("", variable.file, variable.line), Kind.DOTENV)
        elif variable and address:
            yield Entry(name, Stated(address, variable.file, variable.line), Kind.ADDRESS)
        elif variable and address is None and _has_public_secret(variable, witnesses):
            yield Entry(name, Stated("", variable.file, variable.line), Kind.NEEDED)
        elif address is None and (had := _lost_value(name, variable, witnesses)):
            yield Entry(name, Stated(_sample(name, had), had.file, had.line), Kind.OPEN)
        # What a script sets and no code reads is mostly that script's own variable.
        elif stated and (variable or stated.file.suffix != ".sh"):
            yield Entry(name, Stated(_sample(name, stated), stated.file, stated.line), Kind.LEFT_OUT)


def _lost_value(name: str, variable: Variable | None, witnesses: Witnesses) -> Stated | None:
    """The value that the code got for the variable `name`, if a server would give it another one."""
    had = witnesses.before.get(name)
    if not had or not (variable or name in witnesses.quoted) or DEBUG.fullmatch(name):
        return None
    # An example leaves out the values that are somebody's own.
    is_default = variable and had.text == variable.default and (had.text or not EXAMPLE.search(had.file.name))
    return None if is_default or had.text == witnesses.own.get(name) else had


def _development_mode(variable: Variable, live: Entry | None, witnesses: Witnesses) -> Stated | None:
    """The value for development that a server would get from the `live` entry, or else as the default."""
    value = live.value if live else Stated(variable.default, variable.file, variable.line)
    is_used = live or variable.name not in witnesses.own
    return value if is_used and development_values.is_for_development(variable.name, value.text) else None


def _has_public_secret(variable: Variable, witnesses: Witnesses) -> bool:
    """Whether a secret would keep the default that stands in the code."""
    name, default = variable.name, variable.default
    is_known = COMPUTED not in default and development_values.is_secret_value(name, default)
    is_replaced = bool(default) and is_secret(name) and name in witnesses.deployed
    return (is_known or is_replaced) and name not in witnesses.own


def with_sent_values(
    found: Sequence[Entry],
    files: SourceFiles,
    source: PurePosixPath,
    opened: Set[PurePosixPath],
    *,
    django: bool,
) -> list[Entry]:
    """The entries `found`, and one for each known secret or mode for development in a `.env` of the folder
    `source`. Such a file is sent with the code, which may load it in a way that no file shows. The same goes
    for the files of variables that the import has `opened`.
    """
    by_name = {entry.name: entry for entry in found}
    unasked = (Kind.DOTENV, Kind.PERHAPS, Kind.LEFT_OUT)
    settled = {entry.name for entry in found if entry.kind not in unasked} | stack_values.GIVEN
    settled |= stack_values.GIVEN_TO_DJANGO if django else set()
    folders = {folder for name in files.python() for folder in name.parents if folder.is_relative_to(source)}
    for path in sorted({folder / name for folder in folders for name in dotenv_databases.LOADED} | opened):
        had = dotenv.read(files, path) if path in files.names else {}
        texts = {name: one.text for name, one in had.items() if name not in settled}
        for name, known_from in development_values.of_dotenv(files.root / path, texts).items():
            value = replace(had[name], text="") if known_from else had[name]
            by_name[name] = Entry(name, value, Kind.SENT, is_secret=bool(known_from))
    return [by_name[name] for name in sorted(by_name)]


def _sample(name: str, stated: Stated | None) -> str:
    """The project's value `stated` for the variable `name`, to show in a comment; "" if it may be secret."""
    is_shown = stated and (not stated.is_private or EXAMPLE.search(stated.file.name))
    return stated.text if stated and is_shown and not may_be_secret(name, stated.text) else ""


def _live(variable: Variable, witnesses: Witnesses, address: str | None) -> Entry | None:
    """The Entry of a variable whose value the stack or a deployment file gives; else None. `address` is None
    unless the variable is about a server of the stack.
    """
    name, stated, own = variable.name, witnesses.stated.get(variable.name), witnesses.own
    example, kind = stated.text if stated else "", Kind.FOUND
    value = (
        stack_values.secret_key(variable, witnesses.django)
        or address
        or (witnesses.scheme and database.value(variable, witnesses.scheme, example, witnesses.driver))
    )
    if not value and DEBUG.fullmatch(name):
        if variable.is_needed or own.get(name, variable.default).lower() in development_values.ON:
            value = off_like(own.get(name) or variable.default or example)
    elif not value and name not in own:
        if DOMAIN.fullmatch(name) or variable.target == "ALLOWED_HOSTS":
            value, kind = _local_names(variable, example), Kind.DOMAIN
        elif variable.target in FOLDERS and (variable.default or example).startswith("/"):
            value = FOLDERS[variable.target]
        elif address is None and name in witnesses.deployed and _holds_on_hosts(name, witnesses):
            return Entry(name, witnesses.deployed[name])
    return Entry(name, Stated(value, variable.file, variable.line), kind) if value else None


def off_like(sample: str) -> str:
    """The value that turns a switch off, in the style of its value `sample`."""
    return {"True": "False", "False": "False", "true": "false", "false": "false"}.get(sample, "0")


def _local_names(variable: Variable, example: str) -> str:
    """A value with localhost for an allowed-hosts or domain variable; "" if its default will do."""
    is_list = "HOST" in variable.name or variable.target == "ALLOWED_HOSTS"
    if not variable.is_needed and (not is_list or "*" in variable.default):
        return ""
    if is_list and "localhost" in variable.default and not re.search(r"[*$…]", variable.default):
        return variable.default
    return '["localhost"]' if example.startswith("[") else "localhost"


def _holds_on_hosts(name: str, witnesses: Witnesses) -> bool:
    """Whether a deployment's value for the variable `name` is known, no secret, and not a container's."""
    text = witnesses.deployed[name].text
    if witnesses.deployed[name].is_private or "$" in text or may_be_secret(name, text):
        return False
    host = re.sub(r"^\w+://|[:/].*", "", text)
    is_container = host in witnesses.hosts and (host != text or re.search("HOST|SERVER", name))
    is_path = text.startswith("/") and "URL" not in name
    return not (is_container or is_path or re.search("DOCKER|CONTAINER", name))
