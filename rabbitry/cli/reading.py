"""`help`: prints a page of the manual, that of a known problem for one stack, or what a search finds."""

from __future__ import annotations

import argparse
import os
import re
from collections.abc import Collection, Sequence
from functools import partial
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FOLDER
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips

from rabbitry import report
from rabbitry.cli import help_text, page_text, search, wrong_turns
from rabbitry.cli.unknown_word import nearest_command
from rabbitry.doctor import pages
from rabbitry.doctor.entries import entries
from rabbitry.errors import NoStack, StackError, listed
from rabbitry.installation import IS_INSTALLED, MARK, ROOT, project_around
from rabbitry.stack.environment import DEFAULT, find, other_environments
from rabbitry.stack.traits import Invocation, Traits


def print_page(typed: Sequence[str], commands: Collection[str]) -> bool:
    """Print the page that the command line of `help` names, or else the pages that have its words.

    False if it names a command, also a misspelt one that no page has.
    """
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    for names in (("--env", "-e"), ("--inventory", "-i"), ("--on",)):
        parser.add_argument(*names, nargs="?", default="", const="")
    options, words = parser.parse_known_args(typed)
    words = words[1:] if words[:1] in (["help"], ["--help"]) else words
    name, query = words[-1] if words else "", " ".join(words)
    has_options = any(re.fullmatch(r"--?[a-z][a-z-]*(=.*)?", word) for word in words)
    if name.endswith(".md") and f"{FOLDER}/" not in name:
        path = help_text.page(name)
        report.foreign(page_text.formatted(path.read_text(encoding="utf-8"), partial(_way_to, path)))
    elif has_options or all(word.replace("_", "-") in commands for word in words):
        return False
    elif not _names_problem(name) and (hits := search.find(query)):
        search.print_hits(hits)
        if command := nearest_command(query, commands):
            report.note(f"\nnote: there is no command `{query}`, but there is `./inv help {command}`")
    elif " " not in name and ("/" in name or "_" in name):
        env = "" if options.env == pages.PLACEHOLDER else options.env
        with wrong_turns.explained(Invocation("help", Traits(), {"env": env})):
            _print_problem(pages.slug_of(name), env, options.inventory, options.on)
    elif nearest_command(query, commands):
        return False
    else:
        raise StackError(f"`{query}` is not a command, and no page of the manual has it", "./inv --help")
    return True


def _names_problem(name: str) -> bool:
    """Whether `name` is written like a known problem, and ends as one of them does."""
    last = pages.slug_of(name).rpartition("/")[2]
    return ("/" in name or "_" in name) and any(slug.endswith(f"/{last}") for slug in entries())


def _way_to(page: Path, address: str) -> str:
    """The command that follows a link of `page`; "" if it stays on the page, or `help` cannot follow it."""
    if "://" in address:
        return address
    file = address.partition("#")[0]
    path = Path(os.path.normpath(page.parent / file))
    names = {path: name for name, path in help_text.manual().items() if path.name != "commands.md"}
    is_problem = path.match(f"{FOLDER}/*/*/README.md")
    name = pages.slug_of(str(path)) if is_problem else names.get(path)
    return f"`{search.command_for(name)}`" if file and name else ""


def _print_problem(slug: str, env: str, inventory: str, on: str) -> None:
    is_outside = IS_INSTALLED and not (project_around() or (ROOT / MARK).exists())
    is_open = not (env or inventory) and (is_outside or bool(other_environments()))
    if not is_open:
        _choose(env, inventory, on)
    if slug not in entries():
        last = slug.rpartition("/")[2]
        near = [known for known in entries() if slips.is_slip(last, known.rpartition("/")[2])]
        meant = slips.meant(slug, near) or next(iter(near), "problems.md")
        raise StackError(f"there is no known problem `{slug}`", f"./inv help {meant}")
    if is_open:
        pages.leave_environment_open()
    report.foreign(
        page_text.formatted(report.completed(pages.text(entries()[slug], has_environment=not is_open)))
    )
    if is_open:
        names = other_environments()
        known = f"one of {listed([DEFAULT, *names])}" if names else "the environment with the problem"
        where = " in the project's folder" if is_outside else ""
        report.note(
            f"\nnote: {pages.PLACEHOLDER} is {known}. "
            f"`./inv help --env {(names or [DEFAULT])[0]} {slug}`{where} fills it in"
        )


def _choose(env: str, inventory: str, on: str) -> None:
    """Let the printed commands be for this environment, which need not have a stack."""
    try:
        report.complete_commands(find(env, inventory, on=on).with_option)
    except NoStack:
        # The project runs on servers that `dev` has found, or nowhere yet: its commands have no option.
        report.complete_commands(lambda text: text.replace("your group_vars", ".rabbitry/settings.yml"))
