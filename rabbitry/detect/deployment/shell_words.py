"""Expands the words of a shell's commands, without running anything."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

# `$(…)` with one more level of parentheses, or `…` in backticks.
SUBSTITUTION = r"\$\((?:[^()]|\([^()]*\))*+\)|`[^`]*`"
BRACED = r"\$\{(?:[^{}]|\{[^{}]*\})*+\}"
QUOTED = rf"""'[^']*'|"(?:\\.|{SUBSTITUTION}|[^"\\])*+\""""
WORD = re.compile(rf"(?:{QUOTED}|{SUBSTITUTION}|{BRACED}|\\.|\S)+", re.S)
PART = re.compile(rf"""{QUOTED}|\\.|(?:{SUBSTITUTION}|{BRACED}|[^'"\\])+|.""", re.S)
VARIABLE = re.compile(rf"\\\$|{SUBSTITUTION}|{BRACED}|\$(?:[A-Za-z_]\w*|[\d@*#$])")
WITH_DEFAULT = re.compile(r"(\w+|[@*#$])(?:(:?[-=?+])(.*))?", re.S)
# What stands for the output of a command.
UNKNOWN = "${?}"
# Characters of the longest value; a few lines that each double a variable would fill the memory.
LONGEST = 10_000


def substituted(text: str, variables: Mapping[str, str]) -> str:
    """A text with the values or defaults of its variables; one that has neither stays as `${NAME}`."""

    def value(found: re.Match[str]) -> str:
        if found[0].startswith("`#"):
            return ""
        parts = WITH_DEFAULT.fullmatch(found[0][2:-1] if found[0].startswith("${") else found[0][1:])
        if not parts or found[0].startswith(("`", "\\")):
            return UNKNOWN
        name, operator, default = parts[1], parts[2] or "", parts[3] or ""
        if operator.endswith("+"):
            return substituted(default, variables) if variables.get(name) else ""
        if operator.endswith(("-", "=")) and not variables.get(name):
            return substituted(default.strip("'\""), variables)
        return variables.get(name, "" if name.isdigit() else f"${{{name}}}")

    result = VARIABLE.sub(value, text)
    return result if len(result) <= max(LONGEST, len(text)) else result[:LONGEST] + UNKNOWN


def unquoted(word: str, variables: Mapping[str, str]) -> str:
    """One word without its quotes, and with the values of its variables."""
    parts = []
    for part in PART.findall(word):
        if len(part) > 1 and part[0] == "'":
            parts.append(part[1:-1])
        elif len(part) > 1 and part[0] == '"':
            parts.append(substituted(re.sub(r'\\(["\\])|\\\n', r"\1", part[1:-1]), variables))
        else:
            parts.append(part[1:].strip("\n") if part[0] == "\\" else substituted(part, variables))
    return "".join(parts)


def expanded(words: Sequence[str], variables: Mapping[str, str], arguments: Sequence[str] = ()) -> list[str]:
    """Expand variables and remove quotes in `words`, as a shell does; `arguments` fill `$1` and `$@`."""
    known = {**variables, **{str(at): argument for at, argument in enumerate(arguments, 1)}}
    known |= {"#": str(len(arguments)), "@": " ".join(arguments), "*": " ".join(arguments)}
    result: list[str] = []
    for word in words:
        if word in ('"$@"', '"${@}"'):
            result += arguments
        elif VARIABLE.fullmatch(word):
            result += unquoted(word, known).split()
        else:
            result.append(unquoted(word, known))
    return result


def words_of(text: str, variables: Mapping[str, str], arguments: Sequence[str] = ()) -> list[str]:
    """The words of a text in which operators such as `&&` are words too, as compose reads it."""
    return expanded(WORD.findall(text), variables, arguments)
