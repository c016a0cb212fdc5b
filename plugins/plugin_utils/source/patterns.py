"""Matches paths against patterns as in .gitignore: `*.log`, `/media/`, `docs/**/draft`, `!docs/index.md`."""

from __future__ import annotations

import re
from collections.abc import Iterable

PARTS = {"**/": "(?:.*/)?", "/**": "/.*", "*": "[^/]*", "?": "[^/]"}
TOKEN = re.compile(r"\*\*/|/\*\*$|\*+|\?|\[!?\]?[^]]*\]|\\.|.", re.S)


class Patterns:
    """A list of .gitignore patterns, of which the last one that matches a path decides."""

    def __init__(self, lines: Iterable[str]) -> None:
        patterns = [line for line in lines if line.strip() and not line.startswith("#")]
        self.rules = [_rule(line) for line in patterns]

    def match(self, path: str, is_directory: bool) -> bool | None:
        """Whether the path or a folder above it matches; False for a `!` pattern, None without a match."""
        for pattern, only_directories, is_positive in reversed(self.rules):
            if (is_directory or not only_directories) and pattern.fullmatch(path):
                return is_positive
        above = path.rpartition("/")[0]
        return self.match(above, is_directory=True) if above and self.rules else None


def _rule(line: str) -> tuple[re.Pattern[str], bool, bool]:
    """Compile one .gitignore pattern to (regular expression for whole paths, whether it matches only folders,
    False if it begins with `!`).
    """
    text = re.sub(r"(?<!\\)\s+$", "", line)
    is_positive = not text.startswith("!")
    text = text if is_positive else text[1:]
    only_directories, text = text.endswith("/"), text.rstrip("/")
    # A pattern with a slash in it starts at the top folder, one without matches in every folder.
    prefix = "" if "/" in text else "(?:.*/)?"
    expression = "".join(_expression(token) for token in TOKEN.findall(text.removeprefix("/")))
    try:
        return re.compile(prefix + expression, re.S), only_directories, is_positive
    except re.error:
        # An invalid range such as `[z-a]` matches nothing in git.
        return re.compile("(?!)"), only_directories, is_positive


def _expression(token: str) -> str:
    if token.startswith("[") and len(token) > 1:
        return f"(?!/)[{'^' if token[1] == '!' else ''}{token[1:-1].lstrip('!')}]"
    if token.startswith("\\") and len(token) > 1:
        return re.escape(token[1])
    return PARTS.get(token) or (PARTS["*"] if token.startswith("*") else re.escape(token))
