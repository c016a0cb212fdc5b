"""Decodes the text files of a project, in whichever encoding they were saved."""

from __future__ import annotations

import codecs
import re
import tomllib
from typing import Any

from .error import ProjectError

# UTF-32 goes first, because its byte order mark begins like that of UTF-16.
MARKS = {
    codecs.BOM_UTF8: "utf-8",
    codecs.BOM_UTF32_LE: "utf-32-le",
    codecs.BOM_UTF32_BE: "utf-32-be",
    codecs.BOM_UTF16_LE: "utf-16-le",
    codecs.BOM_UTF16_BE: "utf-16-be",
}
# The parts of a TOML file that decide what version 1.1 allows: strings, comments, brackets and times.
TOML_PART = re.compile(
    r'"""(?:\\.|[^\\])*?"{3,5}|'
    r"'''.*?'{3,5}|"
    r'"(?:\\.|[^"\\\n])*"|'
    r"'[^'\n]*'|#[^\n]*|[][{}\n]"
    r"|,(?=(?:\s|#[^\n]*+)*+\})|\d\d:\d\d(?::\d\d[.\d]*)?(?:[+-]\d\d:\d\d)?",
    re.S,
)


def decoded(content: bytes, name: str) -> str:
    """Decode a text file by its byte order mark, else as UTF-8, else as Windows-1252. Raises ProjectError if
    it is not text.
    """
    mark = next((mark for mark in MARKS if content.startswith(mark)), b"")
    try:
        text = content[len(mark) :].decode(MARKS.get(mark, "utf-8"))
    except UnicodeDecodeError as error:
        if mark:
            raise ProjectError(
                f"`{name}` has the byte order mark of {error.encoding}, but is not valid in that encoding",
                f"file {name}",
            ) from error
        text = content.decode("cp1252", errors="replace")
    if "\0" in text:
        raise ProjectError(
            f"`{name}` is not a text file, or is UTF-16 without a byte order mark",
            f"iconv -f UTF-16LE -t UTF-8 {name} > utf8.txt && mv utf8.txt {name}",
        )
    return text


def tables(content: bytes, name: str) -> dict[str, Any]:
    """Parse the bytes of a TOML file into a dictionary. Raises ProjectError when it is not valid TOML."""
    try:
        return parsed_toml(decoded(content, name))
    except tomllib.TOMLDecodeError as error:
        raise ProjectError(
            f"its {name} cannot be read: {error}", "uv lock --check   # in the project's folder"
        ) from error


def parsed_toml(text: str) -> dict[str, object]:
    """Parse TOML 1.1, which uv reads, and Python only from 3.15 on. Raises tomllib.TOMLDecodeError."""
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError:
        return tomllib.loads(_as_toml_1_0(text.replace("\r\n", "\n")))


def _as_toml_1_0(text: str) -> str:
    """Rewrite what TOML 1.1 has added. The lines after an inline table keep their numbers."""
    opened: list[str] = []
    postponed: list[str] = []

    def rewritten(found: re.Match[str]) -> str:
        part = found[0]
        if part in ("[", "{"):
            opened.append(part)
        elif part in ("]", "}"):
            del opened[-1:]
        elif part == "\n":
            postponed.append(part)
            if opened[-1:] == ["{"]:
                return " "
            part = "".join(postponed)
            postponed.clear()
        elif part[0] in "#,":
            return ""
        elif part[0] == '"':
            return re.sub(r"\\(?:(e)|x([0-9a-fA-F]{2})|.)", _escape, part)
        elif part[0].isdigit() and part[5:6] != ":":
            return f"{part[:5]}:00{part[5:]}"
        return part

    return TOML_PART.sub(rewritten, text)


def _escape(found: re.Match[str]) -> str:
    return rf"\u00{found[2] or '1b'}" if found.lastindex else found[0]
