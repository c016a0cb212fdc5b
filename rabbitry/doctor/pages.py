"""Turns a page of troubleshooting/ into a text for the terminal, in the form that `report` completes."""

from __future__ import annotations

import posixpath
import re
from functools import partial

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FOLDER, Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import hints

from rabbitry import report
from rabbitry.installation import PRODUCT

# Each command on a page has this for its `--env`. No environment can have the name, so a copy is refused.
PLACEHOLDER = "ENV"
OPTION = f" --env {PLACEHOLDER}"
COMMAND = re.compile(rf"\brabbitry (?:(?P<name>[a-z-]+){OPTION}|(?=explain\b))")
VARIABLE_FILE = re.compile(r"`\.rabbitry/settings\.yml`|the environment's file")
LINK = re.compile(r"\[(?P<words>[^][]+)\]\((?P<path>\.\./[^)#]+)[^)]*\)")


def text(entry: Entry, *, has_environment: bool = True) -> str:
    """An entry's page without its front matter; with an environment, `report` fills its files in."""

    def followed(link: re.Match[str]) -> str:
        path = posixpath.normpath(posixpath.join(FOLDER, entry.slug, link["path"]))
        way = f"`./inv help {slug_of(path)}`" if path.startswith(FOLDER) else path
        return way if link["words"] in path else f"{link['words']} ({way})"

    page = (PRODUCT / entry.page).read_text(encoding="utf-8").split("---\n", 2)[2].strip()
    page = LINK.sub(followed, COMMAND.sub(r"./inv \g<name>", page))
    return VARIABLE_FILE.sub("your group_vars", page) if has_environment else page


def slug_of(name: str) -> str:
    """The slug in a page's path; a slug stays as it is."""
    return name.rpartition(f"{FOLDER}/")[2].removesuffix("README.md").strip("/")


def leave_environment_open() -> None:
    """Print commands with the pages' placeholder, so that a copy cannot act on the wrong stack."""
    report.complete_commands(partial(hints.with_environment_option, option=OPTION))
