"""Finds the values of variables that a server must not get unasked: known secrets, and development modes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from ...module_utils.messages.masking import KEY_WORDS, may_be_secret
from . import dotenv_databases, git_origin

# The name of a secret itself, and not of a setting about one, such as TOKEN_URL, or of a key that is public.
SECRET = re.compile(
    r"(?!.*(?:PUBLI|SITE_?KEY|CACHE|SORT|PARTITION))"
    rf".*(?:{KEY_WORDS})s?(?:_base|_?\d+)?",
    re.I,
)
SWITCH = re.compile(r"(?:\w+_)?(?:DEBUG|DEV|DEVELOPMENT|TESTING|ALWAYS_EAGER)(?:_MODE|_ENABLED)?", re.I)
ON = ("1", "on", "true", "yes")
# `dev`, `config.DevelopmentConfig`, `local` and `test` mean other things too, unless the name is a mode's.
FOR_DEVELOPMENT = re.compile(r"(?:\w+[.:])*(?:dev(?:el|elop|elopment)?|debug)_?(?:config|settings)?", re.I)
MODE = re.compile(
    r"(?:\w+_)?(?:ENV|ENVIRONMENT|STAGE|MODE|CONF|CONFIG|CONFIGURATION|SETTINGS)(?:_\w+)?", re.I
)
LOCAL = re.compile(r"(?:\w+[.:])*(?:local|test|testing)_?(?:config|settings)?", re.I)
# What configures the container of a server, or a tool, unless the project's Python names it.
OF_OTHERS = re.compile(r"(?:POSTGRES|PGADMIN|MYSQL|MARIADB|MONGO|MINIO|RABBITMQ|REDIS|FLOWER|NODE|VITE)_")


def is_secret_value(name: str, text: str) -> bool:
    """Whether `text` is a secret as the value of the variable `name`."""
    return bool(SECRET.fullmatch(name)) and "$" not in text and may_be_secret(name, text)


def is_for_development(name: str, text: str) -> bool:
    """Whether the value `text` of the variable `name` chooses a mode for development."""
    if SWITCH.fullmatch(name):
        return text.lower() in ON
    is_mode = MODE.fullmatch(name) and (FOR_DEVELOPMENT.fullmatch(text) or LOCAL.fullmatch(text))
    return bool(is_mode) and not SECRET.fullmatch(name)


def of_dotenv(path: Path, values: Mapping[str, str]) -> dict[str, str]:
    """Judge these `values` of the `.env` at `path`. Returns {variable: the file in which others can read its
    secret, or "" for a mode for development}.
    """
    texts = {name: text.strip() for name, text in values.items() if not dotenv_databases.UNUSED.search(name)}
    modes = [name for name, text in texts.items() if is_for_development(name, text)]
    secrets = [name for name, text in texts.items() if is_secret_value(name, text)]
    if not modes and not secrets:
        return {}
    lines = [*_of_examples(path), *git_origin.tracked_lines(path.parent, [*modes, *secrets])]
    found = dict.fromkeys(modes, "")
    for name in secrets:
        pair = re.compile(rf"(?i:{re.escape(name)})\b.*?(?<![\w.]){re.escape(texts[name])}(?![\w.-])")
        if file := next((file for file, line in lines if pair.search(line)), ""):
            found[name] = file
    code = "\n".join(line for file, line in lines if file.endswith(".py")).upper()
    return {name: file for name, file in found.items() if not OF_OTHERS.match(name) or name in code}


def _of_examples(path: Path) -> Iterator[tuple[str, str]]:
    """(file, line) for each variable of the examples beside a `.env`; they count without git too."""
    for file in sorted(path.parent.glob("*env*")):
        if re.search(r"example|sample|template|dist", file.name) and file.is_file():
            with suppress(OSError):
                values = dotenv_databases.variables(file.read_bytes())
                yield from ((file.name, f"{name}={text}") for name, text in values.items())
