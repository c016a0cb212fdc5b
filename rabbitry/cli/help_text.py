"""The texts of `--help`: all commands by their purpose, and one command with its options."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips
from invoke.parser.argument import Argument

from rabbitry.cli.completion import NAME
from rabbitry.errors import StackError, listed
from rabbitry.installation import PRODUCT
from rabbitry.terminal_text import wrapped

WIDTH = 80
# {the package of some commands: their purpose}, in the order of the help.
PURPOSES = {
    "daily": "Work on your application",
    "diagnosis": "See what happens, and fix problems",
    "setup": "Check, stop or remove the stack",
    "servers": "Look after the servers",
    "contributing": "Work on Rabbitry itself",
}
# The commands that the help begins with, and those of which it has only the names.
EVERYDAY = ("dev", "call", "init", "up", "deploy", "status", "logs", "doctor")
RARE = ("new", "describe", "images", "nodes", "certificates", "rebuild", "reset")
# {an option that takes a bare word: what the usage line calls that word}, where its name would not say it.
WORDS = {"slug": "PROBLEM"}
END = f"""\
{NAME} help COMMAND shows a command's options. Most take --env NAME.
{NAME} help WORD searches the manual, and help tutorial.md prints that page.
{NAME} --print-completion-script=bash (or zsh, fish) sets up the Tab key."""


def overview(commands: Iterable[tuple[str, str, str]]) -> str:
    """The help for all commands, each given as (name, package, text)."""
    lines = {name: (package, text.partition("\n")[0].rstrip(".")) for name, package, text in commands}
    groups = {"Every day": [(name, lines[name][1]) for name in EVERYDAY if name in lines]}
    groups |= {purpose: [] for purpose in PURPOSES.values()}
    for name, (package, text) in lines.items():
        if name not in (*EVERYDAY, *RARE):
            groups[PURPOSES[package.rpartition(".")[2]]].append((name, text))
    indent = max(len(name) for rows in groups.values() for name, _ in rows)
    parts = ["\n".join([f"{purpose}:", *_rows(rows, indent)]) for purpose, rows in groups.items() if rows]
    head = f"Rabbitry sets up and looks after a Celery stack.\n\nUsage: {NAME} COMMAND [OPTIONS]"
    return "\n\n".join([head, *parts, f"Rarely: {', '.join(RARE)}", END])


def manual() -> dict[str, Path]:
    """The pages of the manual by their names: the path below docs/, or that of a role's README."""
    docs = {str(path.relative_to(PRODUCT / "docs")): path for path in sorted(PRODUCT.glob("docs/**/*.md"))}
    return docs | {str(path.relative_to(PRODUCT)): path for path in sorted(PRODUCT.glob("roles/*/README.md"))}


def page(name: str) -> Path:
    """The file of a page of the manual. `name` may leave out docs/ and reference/. StackError for an unknown
    page.
    """
    pages, name = manual(), name.removeprefix("docs/")
    if path := pages.get(name) or pages.get(f"reference/{name}"):
        return path
    near = slips.meant(name, pages) or slips.meant(f"reference/{name}", pages)
    message = f"the manual has no page `{name}`; known: {listed(list(pages))}"
    raise StackError(message, f"./inv help {near}" if near else "./inv --help")


def of_command(name: str, text: str, options: Sequence[Argument], bare: str = "") -> str:
    """The help for one command; the value of the option `bare` may stand without that option's name."""
    word = WORDS.get(bare, bare.upper())
    usage = f"Usage: {NAME} {name}{f' [{word}]' if bare else ''}{' [OPTIONS]' if options else ''}"
    paragraphs = [
        part if part.startswith(" ") else "\n".join(wrapped(part.replace("\n", " "), WIDTH, ""))
        for part in text.strip().split("\n\n")
    ]
    # A command's own options come before those that most commands have.
    ordered = sorted(options, key=lambda argument: argument.names[0] in SHARED)
    rows = [(_written(argument), argument.help or "") for argument in ordered]
    table = ["\n".join(["Options:", *_rows(rows, max(len(option) for option, _ in rows))])] if rows else []
    return "\n\n".join([usage, *paragraphs, *table])


# {an option that chooses the stack: what its value is}.
SHARED: Mapping[str, str] = {"env": "NAME", "inventory": "FILE", "on": "WHERE"}


def _written(option: Argument) -> str:
    """An option as it is typed: `-f, --follow`, `--lines NUMBER`."""
    name, *letters = option.names
    value = SHARED.get(name) or ("NUMBER" if option.kind in (int, float) else "VALUE")
    names = ", ".join([*(f"-{letter}" for letter in letters), f"--{name}"])
    return f"{names} {value}" if option.takes_value else names


def _rows(rows: Iterable[tuple[str, str]], indent: int) -> Iterator[str]:
    for name, text in rows:
        first = f"  {name:<{indent}}  "
        yield from wrapped(first + text, WIDTH, " " * len(first))
