"""The page of the commands, each with its options, made from rabbitry/tasks.py."""

from __future__ import annotations

import ast
import importlib
import re
from collections.abc import Iterable

from rabbitry.cli.command import ALL, CHOOSING, OPTION, WITHOUT, Command
from rabbitry.errors import listed
from rabbitry.installation import CALL, PRODUCT

PAGE = "docs/reference/commands.md"
# Imported by its name: it knows the command that writes the page.
TASKS = "rabbitry.tasks"


def page() -> str:
    """Return the common options, and then each command with its own."""
    commands = [one for one in vars(importlib.import_module(TASKS)).values() if isinstance(one, Command)]
    common = {line["help"] for line in OPTION.finditer(CHOOSING + WITHOUT + ALL)}
    head = _options(OPTION.finditer(CHOOSING))
    for line in OPTION.finditer(WITHOUT + ALL):
        names = [one.name for one in commands if line["help"] in one.option_help.values()]
        head += f"- `--{line['name']}`: {line['help']} (only for {listed(names)})\n"
    text = ""
    for name, command in sorted((one.name, one) for one in commands):
        own = [line for line in command.option_lines.values() if line["help"] not in common]
        text += f"\n## {name.replace('_', '-')}\n\n{OPTION.sub('', command.text).strip()}\n"
        text += f"\n{_options(own)}" if own else ""
        text += _smoke_checks() if name == "smoke" else ""
    return head + CALL.sub("rabbitry", text)


def _smoke_checks() -> str:
    """Return a section that lists the checks of `smoke` by the titles that it prints."""
    text = "\n### The checks of `smoke`\n\nThose that do not apply to your stack are left out.\n\n"
    for path in sorted(PRODUCT.glob("rabbitry/smoke/checks/test_*.py")):
        titles = (
            (ast.get_docstring(node) or "").partition("\n")[0]
            for node in ast.parse(path.read_bytes()).body
            if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
        )
        text += f"- **{path.stem.removeprefix('test_').capitalize()}:** {' '.join(titles)}\n"
    return text


def _options(lines: Iterable[re.Match[str]]) -> str:
    text = ""
    for line in lines:
        letter = f", `-{line['letter']}`" if line["letter"] else ""
        text += f"- `--{line['name']}`{letter}: {' '.join(line['help'].split())}\n"
    return text
