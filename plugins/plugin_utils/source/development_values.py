"""Finds the values of variables that a server must not get unasked: known secrets, and development modes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from ...module_utils.in_application.development import OF_OTHERS, is_for_development
from ...module_utils.messages.masking import KEY_WORDS, may_be_secret
from . import dotenv_databases, git_origin

# The name of a secret itself, and not of a setting about one, such as TOKEN_URL, or of a key that is public.
SECRET = re.compile(
    r"(?!.*(?:PUBLI|SITE_?KEY|CACHE|SORT|PARTITION))"
    rf".*(?:{KEY_WORDS})s?(?:_base|_?\d+)?",
    re.I,
)


def is_secret_value(name: str, text: str) -> bool:
    """Whether `text` is a secret as the value of the variable `name`."""
    return bool(SECRET.fullmatch(name)) and "$" not in text and may_be_secret(name, text)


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
