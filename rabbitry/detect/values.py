"""Decides which value each variable of a project gets, or whether the user is asked for one.

A variable gets a value only if that is the stack's own, or if the project states it for production.
"""

from __future__ import annotations

import enum
import re
from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import development
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import (
    may_be_secret,
    without_logins,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import open_variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import (
    development_values,
    dotenv_databases,
)

from rabbitry.detect import database, stack_values
from rabbitry.detect.deployment.dotenv import EXAMPLE
from rabbitry.detect.deployment.process import Stated
from rabbitry.detect.environment import Variable
from rabbitry.detect.yaml_text import Template

DEBUG = re.compile(r"(\w+_)?DEBUG(_MODE)?")
# With another prefix it may list the hosts that the application itself is allowed to reach.
HOSTS = re.compile(r"(DJANGO_)?ALLOWED_HOSTS?")
OPAQUE = re.compile(r"(UR[LI]|ID)S?$", re.I)
# Variables that tell the code that it runs in a container.
OF_CONTAINER = re.compile("DOCKER|CONTAINER")
LOCAL = re.compile(r"\b(localhost|127\.0\.0\.1|host\.docker\.internal)\b")
PATH = re.compile(r"(sqlite[\w+]*:///|file://)?/")
# Values whose form shows that they are no secret: an address up to its database, a path, a switch, a number.
EVIDENT = re.compile(r"[\w+]+://[^/]*(/+\w*)?|(sqlite:/*)?/[\w./-]*|localhost|(?i:true|false)|\d{1,5}")


class Kind(enum.Enum):
    """Whether an environment variable's value was found or is left to the user, as its comment says."""

    FOUND = "from"
    ANSWERED = "your answer, in place of"
    DOMAIN = "your domain,"
    NEEDED = open_variables.NEEDED
    OPEN = open_variables.OPEN
    SECOND = open_variables.SECOND
    DEVELOPMENT = open_variables.DEVELOPMENT
    SENT = "replaces the value of"
    PERHAPS = "perhaps needed,"
    LEFT_OUT = "left out,"


QUESTIONS = (Kind.NEEDED, Kind.OPEN, Kind.SECOND, Kind.DEVELOPMENT, Kind.SENT)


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
        return self.kind in (Kind.FOUND, Kind.ANSWERED, Kind.DOMAIN)


@dataclass(frozen=True)
class Witnesses:
    """What a project in the folder `root` says about its variables outside of its code.

    `deployed` are the values of a deployment that is not for development, and `stated` these and all
    examples. `sent` are those of the `.env` files that a server gets too, and `own` those of them that the
    code loads. `before` are the values that its processes had without loading them. `hosts` are the names of
    its containers, and `imported` the files that an import has run to its end.
    """

    root: Path
    deployed: Mapping[str, Stated]
    stated: Mapping[str, Stated]
    sent: Mapping[str, Stated]
    own: Mapping[str, Stated]
    before: Mapping[str, Stated]
    hosts: Set[str]
    imported: Set[str]
    django: bool

    def values_of(self, variable: Variable) -> list[Stated]:
        """The values that the project shows for a variable; the first is the one that it had."""
        had = (one.get(variable.name) for one in (self.before, self.own, self.sent, self.stated))
        return [one for one in (*had, variable.stating(variable.default)) if one and one.text]

    def names_container(self, name: str, text: str) -> bool:
        """Whether the value `text` of the variable `name` is the address of one of the containers."""
        host = re.sub(r"^[\w+]+://(.*@)?|[:/].*", "", text)
        return host in self.hosts and bool(host != text or re.search("HOST|SERVER", name))


def entries(variables: Mapping[str, Variable], witnesses: Witnesses, scheme: str) -> Iterator[Entry]:
    """An Entry of stack_app_environment for each environment variable that needs one, sorted by name.
    `variables` are those that the code reads, and `scheme` is that of its database, or "".
    """
    given = stack_values.GIVEN | (stack_values.GIVEN_TO_DJANGO if witnesses.django else set())
    given |= {name for name in variables if name.startswith("RABBITRY_")}
    read = {name: variable for name, variable in variables.items() if name not in given}
    samples = {name: "".join(one.text for one in witnesses.values_of(read[name])[:1]) for name in read}
    addresses = stack_values.addresses(samples, {name for name in read if read[name].is_required})
    addresses |= database.addresses(samples, scheme) if scheme else {}
    second, unfit = {*_second(addresses, samples)}, _unfit(witnesses)
    for name in sorted({*read, *unfit, *witnesses.stated, *witnesses.before} - given):
        variable, stated = read.get(name), witnesses.stated.get(name) or witnesses.before.get(name)
        if variable and name in second:
            is_ours = database.ADDRESS not in addresses[name]
            offered = variable.stating(addresses[name]) if is_ours else _example(variable, witnesses)
            yield Entry(name, offered, Kind.SECOND, is_secret=not is_ours)
        elif variable and (entry := _live(variable, witnesses, addresses.get(name))):
            yield entry
        elif name in unfit:
            yield unfit[name]
        elif variable and (kind := _question(variable, witnesses, scheme)):
            yield Entry(name, _example(variable, witnesses), kind, _may_be_secret(variable, kind, witnesses))
        # What a script sets and no code reads is mostly that script's own variable.
        elif stated and name.isidentifier() and (variable or stated.file.suffix != ".sh"):
            yield Entry(name, replace(stated, text=_shown(name, stated)), Kind.LEFT_OUT)


def _second(addresses: Mapping[str, Template], samples: Mapping[str, str]) -> Iterator[str]:
    """The variables that would get the same address as another, whose value differs for the developer."""
    first: dict[str, str] = {}
    for name in sorted(addresses, key=lambda name: (not stack_values.USUAL.fullmatch(name), len(name), name)):
        value, own = re.sub(r" \| regex_replace\(.*\)", "", addresses[name]), database.place(samples[name])
        if own and first.setdefault(value, own) != own:
            yield name


def _unfit(witnesses: Witnesses) -> dict[str, Entry]:
    """An entry for each known secret or mode for development in a `.env` that is sent with the code."""
    found = {}
    for file in sorted({one.file for one in witnesses.sent.values()}):
        texts = {name: one.text for name, one in witnesses.sent.items() if one.file == file}
        for name, known_from in development_values.of_dotenv(witnesses.root / file, texts).items():
            value = replace(witnesses.sent[name], text="" if known_from else texts[name])
            found[name] = Entry(name, value, Kind.SENT, is_secret=bool(known_from))
    return found


def _live(variable: Variable, witnesses: Witnesses, address: Template | None) -> Entry | None:
    """The Entry of a variable whose value the stack or a deployment file gives; else None."""
    name, deployed = variable.name, witnesses.deployed.get(variable.name)
    had = "".join(one.text for one in witnesses.values_of(variable)[:1])
    unasked = witnesses.sent[name].text if name in witnesses.sent else variable.default
    if address or stack_values.SECRET.fullmatch(name) or variable.setting == "SECRET_KEY":
        return Entry(name, variable.stating(address or stack_values.secret_key(witnesses.django)))
    if DEBUG.fullmatch(name):
        is_on = variable.is_required or not {unasked.lower(), had.lower()}.isdisjoint(development.ON)
        off = {"True": "False", "False": "False", "true": "false", "false": "false"}.get(unasked or had, "0")
        return Entry(name, variable.stating(off)) if is_on else None
    if deployed and name not in witnesses.own and _holds_on_hosts(name, deployed, witnesses):
        return Entry(name, deployed)
    is_hosts = HOSTS.fullmatch(name) or variable.setting == "ALLOWED_HOSTS"
    if is_hosts and name not in witnesses.own and "*" not in variable.default:
        # The stack's checks ask the web server by this name.
        local = variable.default if "localhost" in variable.default else "localhost"
        return Entry(name, variable.stating('["localhost"]' if had.startswith("[") else local), Kind.DOMAIN)
    return None


def _holds_on_hosts(name: str, deployed: Stated, witnesses: Witnesses) -> bool:
    """Whether a deployment's value is known, no secret, and neither for development nor a container's."""
    text = deployed.text
    if deployed.is_private or "$" in text or may_be_secret(name, text) or OF_CONTAINER.search(name):
        return False
    is_place = (
        LOCAL.search(text)
        or re.search("(REDIS|RABBITMQ)_PORT", name)
        or (PATH.match(text) and not (text[0] == "/" and "URL" in name))
    )
    return not (
        is_place or witnesses.names_container(name, text) or development.is_for_development(name, text)
    )


def _question(variable: Variable, witnesses: Witnesses, scheme: str) -> Kind | None:
    """Why the user is asked for a variable that gets no value; None if it will be as for the developer."""
    name, default, had = variable.name, variable.default, witnesses.before.get(variable.name)
    sent = witnesses.sent[name].text if name in witnesses.sent else ""
    if DEBUG.fullmatch(name) or (OF_CONTAINER.search(name) and not variable.is_required):
        return None
    is_local = LOCAL.search(sent) or witnesses.names_container(name, sent)
    chooses_sqlite = scheme and database.part_of(name) in database.ENGINE and "sqlite" in (sent or default)
    if is_local or chooses_sqlite or dotenv_databases.ADDRESS.match(sent):
        return Kind.OPEN
    if name in witnesses.own and (not had or had.text == sent):
        return None
    if any(development.is_for_development(name, text) for text in (default, had.text if had else "")):
        return Kind.DEVELOPMENT
    is_address = re.search("REDIS|BROKER", name) and stack_values.WHOLE.fullmatch(name) and not default
    if not had and (str(variable.file) in witnesses.imported if variable.is_required else is_address):
        return Kind.PERHAPS
    if variable.is_required or development_values.is_secret_value(name, default):
        return Kind.NEEDED
    # An example leaves out the values that are somebody's own.
    differs = had and (had.text != default or (not had.text and EXAMPLE.search(had.file.name)))
    is_folder = (
        name.endswith(("_ROOT", "_DIR")) and default.startswith("/") and not default.startswith("/tmp")
    )
    return Kind.OPEN if differs or is_folder or witnesses.names_container(name, default) else None


def _example(variable: Variable, witnesses: Witnesses) -> Stated:
    """The value that a variable had, as far as it may be shown, and where that stands."""
    had = next(iter(witnesses.values_of(variable)), variable.stating(""))
    return replace(had, text=_shown(variable.name, had))


def _shown(name: str, stated: Stated) -> str:
    """The value `stated` of the variable `name` without a login; "" if it may still be a secret."""
    text = without_logins(stated.text)
    is_open = not stated.is_private or EXAMPLE.search(stated.file.name) or EVIDENT.fullmatch(text)
    return text if is_open and not may_be_secret(name, text) else ""


def _may_be_secret(variable: Variable, kind: Kind, witnesses: Witnesses) -> bool:
    """Whether the value that is asked for may be a secret: it may, unless the project shows a harmless one.
    An example shows nothing about an address or an identifier, in which it leaves the secret out.
    """
    name, values = variable.name, witnesses.values_of(variable)
    texts = [one.text for one in values if not (OPAQUE.search(name) and EXAMPLE.search(one.file.name))]
    is_hidden = any("$" in text or may_be_secret(name, text) for text in texts)
    if kind in (Kind.DEVELOPMENT, Kind.PERHAPS):
        return kind == Kind.PERHAPS and bool(development_values.SECRET.fullmatch(name))
    return bool(development_values.SECRET.fullmatch(name) or not texts or is_hidden)
