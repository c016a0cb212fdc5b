"""Finds the values for development that an imported application has really loaded."""

from __future__ import annotations

import os
import re
import sys
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

ON = ("1", "on", "true", "yes")
SWITCH = re.compile(r"(?:\w+_)?(?:DEBUG|DEV|DEVELOPMENT|TESTING|ALWAYS_EAGER)(?:_MODE|_ENABLED)?", re.I)
# `dev`, `config.DevelopmentConfig`, `local` and `test` mean other things too, unless the name is a mode's.
MODE = re.compile(
    r"(?:\w+_)?(?:ENV|ENVIRONMENT|STAGE|MODE|CONF|CONFIG|CONFIGURATION|SETTINGS)(?:_\w+)?", re.I
)
FOR_DEVELOPMENT = re.compile(
    r"(?:\w+[.:])*(?:dev(?:el|elop|elopment)?|debug|local|test|testing)_?(?:config|settings)?", re.I
)
# What configures the container of a server, or a tool, unless the project's Python names it.
OF_OTHERS = re.compile(r"(?:POSTGRES|PGADMIN|MYSQL|MARIADB|MONGO|MINIO|RABBITMQ|REDIS|FLOWER|NODE|VITE)_")
# What lets its owner act as the application or as its administrator. Other keys are mostly those of a cache.
SECRET = re.compile(
    r"(?:\w+_)?(?:SECRET(?:_?KEY)?|(?:SIGNING|ENCRYPTION|PRIVATE|FERNET|JWT)_?KEY|(?:ADMIN|SUPERUSER)_PASSWORD)",
    re.I,
)
# The name of another variable, a path or an address: where a secret is, and not the secret.
POINTER = re.compile(r"[A-Z]+(?:_[A-Z]+)+|[\w.]*/[\w./-]*\.\w+|\w+://.*")
STARTED, GIVEN = time.time(), frozenset(os.environ)


class DevelopmentValue(TypedDict):
    """A setting or a variable with a mode for development, or with a secret that stands in the `files`."""

    name: str
    mode: str
    files: list[str]


def is_for_development(name: str, text: str) -> bool:
    """Whether the value `text` of the variable `name` chooses a mode for development."""
    if SWITCH.fullmatch(name):
        return text.lower() in ON
    return bool(MODE.fullmatch(name) and FOR_DEVELOPMENT.fullmatch(text))


def loaded_values(
    tables: Iterable[tuple[str, Mapping[str, object]]], opened: Iterable[str], module: str
) -> list[DevelopmentValue]:
    """Judge the `tables` of settings of the application `module`, whose import has `opened` these files."""
    found: dict[str, DevelopmentValue] = {}
    texts = dict(_texts(opened, module))
    for prefix, table in tables:
        for name, value in ((str(name), value) for name, value in table.items()):
            # To Django and Flask, whose settings have no prefix, the text "False" means on too.
            is_on = value is True or (not prefix and type(value) in (int, str) and bool(value))
            # The inventory's own variables are the user's decision.
            is_loaded = prefix == "$" and name not in GIVEN and not OF_OTHERS.match(name)
            if (name.upper() == "DEBUG" and is_on) or (is_loaded and is_for_development(name, str(value))):
                found.setdefault(name, {"name": name, "mode": repr(value), "files": []})
            elif SECRET.fullmatch(name) and (secret := _secret(value)):
                spelt = re.compile(rb"(?<![\w-])" + re.escape(secret) + rb"(?![\w-])")
                if files := [path for path, text in texts.items() if spelt.search(text)]:
                    found.setdefault(name, {"name": name, "mode": "", "files": files})
    return [*found.values()]


def _secret(value: object) -> bytes:
    """The text of a value that may be a secret, also inside pydantic's SecretStr; b"" for any other."""
    inner = vars(value).get("_secret_value") if type(value).__name__ == "SecretStr" else value
    text = inner.decode(errors="replace") if type(inner) is bytes else inner
    return text.encode(errors="replace") if type(text) is str and not POINTER.fullmatch(text) else b""


def _texts(opened: Iterable[str], module: str) -> Iterator[tuple[str, bytes]]:
    """The project's imported modules and `opened` files, by their paths in the release where they lie in it.

    A file that the import has written itself, or that lies among the application's data, does not count.
    """
    here, top = Path.cwd().resolve(), re.split(r"[.:]", module)[0]
    modules = {name: one for name, one in sys.modules.copy().items() if type(one) is type(sys)}
    files = {str(vars(one).get("__file__")): name.partition(".")[0] == top for name, one in modules.items()}
    for file, is_own in {**dict.fromkeys(opened, False), **files}.items():
        with suppress(OSError, ValueError):
            is_installed, path = "/site-packages/" in file, Path(file).resolve()
            if (is_own if is_installed else path.is_relative_to(here)) and path.is_file():
                status, name = path.stat(), str(path if is_installed else path.relative_to(here))
                is_text = status.st_size < 2**20 and not STARTED <= status.st_mtime <= time.time()
                yield from [(name, path.read_bytes())] if is_text else []
