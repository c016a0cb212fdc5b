"""Finds the shell texts that the product runs or prints: in scripts, templates, YAML, pages and Python."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import yaml

from tests.support.repository import BINARY, ROOT, files, nodes, text

PRODUCT = ("inv", "tasks.py", "compose", "inventory", "playbooks", "plugins", "rabbitry", "roles")
# What stands for a value that is filled in later.
VALUE = "X"
# A string is shell if it has the shell's syntax, or if it begins with a program and gives an option.
SYNTAX = re.compile(
    r"\$[({@*\d]|\$[A-Za-z_]{2}|(^| )(&&|\|\||\|&?|\[\[?|&>|<<<?|>>?) |; (then|do|fi|done)\b|[ \d][<>][&/(]"
    r"|^(sudo|\./inv|source) |^[a-z][\w.-]* (\S+ )*--?[a-zA-Z]",
    re.M,
)
QUOTED = re.compile(r"""(?<!\w)'[^']*'|"(\\.|[^"\\])*"|\$\{[^}]*\}|(^|\s)#.*|\\.""")
# A sentence has one of these before any shell syntax, outside of quotes and comments.
PUNCTUATION = re.compile(r"`|[\w)][,:.]( |\n)|; or |\w \([\w ]+\)|\w's\b")
# A row of a table, a regular expression, a type, and a single token of a parser.
OTHER_LANGUAGE = re.compile(r"\A\| |\| --- \||\(\?[:<=!P]|\\g<|\] \| None\Z|\A\S{1,6}\Z")
ANSIBLE_DOCUMENTATION = ("DOCUMENTATION", "EXAMPLES", "RETURN")
JINJA = re.compile(r"\{\{.*?\}\}", re.S)


class ShellText(NamedTuple):
    path: Path
    line: int
    text: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}"


def all_texts() -> Iterator[ShellText]:
    """Every shell text of the product; molecule's scenarios and what breaks a test host are tests."""
    for path in files():
        is_test = "molecule" in path.parts or path.name == "break.yml"
        is_ours = path.parts[0] in (*PRODUCT, "troubleshooting")
        if is_ours and not is_test and path.suffix not in BINARY and not (ROOT / path).is_symlink():
            yield from (ShellText(path, *found) for found in _of_file(path))


def _of_file(path: Path) -> Iterator[tuple[int, str]]:
    content = text(path)
    if re.match(r"#!.*\b(ba)?sh\b", content):
        yield 1, content
    elif path.suffix == ".py" or re.match(r"#!(?!.*perl)", content):
        yield from in_python(nodes(path))
    elif path.suffix in (".yml", ".yaml"):
        yield from _in_yaml(yaml.compose(content, yaml.CSafeLoader))
    elif path.suffix == ".j2":
        rows = _without_jinja(content).splitlines()
        yield from ((line, found) for line, row in enumerate(rows, 1) for found in in_string(row))
    elif path.name == "Dockerfile":
        yield from _matches(r"^RUN ((?:.*\\\n)*.*)", content)
    elif path.parts[0] == "troubleshooting":
        # `help` prints these pages. Their first section quotes what programs print.
        for line, block in _matches(r"^```\w*\n((?s:.*?))^```", content):
            if content.find("## Confirm") < content.rfind(block):
                yield from ((line, found) for found in in_string(block))


def in_python(tree: tuple[ast.AST, ...]) -> Iterator[tuple[int, str]]:
    """The shell texts in strings and in lists of words; docstrings and regular expressions have none."""
    skipped: set[ast.AST] = set()
    for node in tree:
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            skipped.add(node.value)
        elif isinstance(node, ast.Call) and getattr(getattr(node.func, "value", None), "id", "") == "re":
            skipped.update(ast.walk(node.args[0]) if node.args else ())
        elif isinstance(node, ast.Assign) and getattr(node.targets[0], "id", "") in ANSIBLE_DOCUMENTATION:
            skipped.add(node.value)
        elif isinstance(node, (ast.List, ast.Tuple)):
            words = [as_text(word) for word in node.elts]
            for shell, option, script in zip(words, words[1:], words[2:], strict=False):
                if re.fullmatch(r"(/bin/)?sh -\w*c", f"{shell} {option}") and script:
                    yield node.lineno, script
        elif node not in skipped and (string := as_text(node)):
            skipped.update(getattr(node, "values", ()))
            yield from ((node.lineno, found) for found in in_string(_formatted(string)))


def as_text(node: ast.AST) -> str:
    """The text of a string or f-string, with VALUE for each field; "" for any other node."""
    if isinstance(node, ast.JoinedStr):
        return "".join(as_text(part) or VALUE for part in node.values)
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def _formatted(string: str) -> str:
    """A string as `format`, or Jinja, would leave it."""
    if "${{" in string:
        return re.sub(r"(?<!\{)\{\w+\}", VALUE, string).replace("{{", "{").replace("}}", "}")
    return re.sub(r"(?<!\$)\{\w+\}", VALUE, _without_jinja(string))


def _without_jinja(string: str) -> str:
    return JINJA.sub(VALUE, re.sub(r"\{%.*?%\}", "", string))


def _in_yaml(node: yaml.Node | None) -> Iterator[tuple[int, str]]:
    if isinstance(node, yaml.ScalarNode):
        yield from ((node.start_mark.line + 1, found) for found in in_string(_without_jinja(node.value)))
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from _in_yaml(item)
    elif isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if key.value not in ("when", "that", "until", "changed_when", "failed_when"):
                yield from _in_yaml(value)


def in_string(string: str) -> Iterator[str]:
    """A string that is shell, or the commands in a sentence: in backticks, and after a colon."""
    if not (syntax := SYNTAX.search(string)) or OTHER_LANGUAGE.search(string):
        return
    if not PUNCTUATION.search(QUOTED.sub(" ", string[: syntax.end()])):
        # Hints are put together from parts that begin or end with `&&` or a pipe.
        yield re.sub(r"^\s*(?=&&|\|)|(?<=[&|]) $", f" {VALUE} ", string)
        return
    parts = string.split("`")
    for part in (*parts[1::2], *VALUE.join(parts[::2]).split(": ", 1)[1:]):
        yield from in_string(part)


def _matches(pattern: str, content: str) -> Iterator[tuple[int, str]]:
    for found in re.finditer(pattern, content, re.M):
        yield content.count("\n", 0, found.start()) + 1, found[1]
