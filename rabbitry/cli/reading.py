"""`help PAGE`: prints a page of the manual, or that of a known problem with the commands for one stack."""

from __future__ import annotations

import argparse
import difflib
from collections.abc import Container, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.health.entry import FOLDER

from rabbitry import report
from rabbitry.cli import help_text, wrong_turns
from rabbitry.doctor import pages
from rabbitry.doctor.entries import entries
from rabbitry.errors import NoStack, StackError, listed
from rabbitry.installation import IS_INSTALLED, MARK, ROOT, project_around
from rabbitry.stack.environment import DEFAULT, find, other_environments
from rabbitry.stack.traits import Invocation, Traits


def print_page(typed: Sequence[str], commands: Container[str]) -> bool:
    """Print the page that the command line of `help` names; False if it names none."""
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    for names in (("--env", "-e"), ("--inventory", "-i"), ("--on",)):
        parser.add_argument(*names, nargs="?", default="", const="")
    options, words = parser.parse_known_args(typed)
    name = words[-1] if words else ""
    if name.endswith(".md") and f"{FOLDER}/" not in name:
        report.foreign(pages.without_comments(help_text.page(name)))
    elif "/" in name or ("_" in name and name.replace("_", "-") not in commands):
        env = "" if options.env == pages.PLACEHOLDER else options.env
        with wrong_turns.explained(Invocation("help", Traits(), {"env": env})):
            _print_problem(pages.slug_of(name), env, options.inventory, options.on)
    else:
        return False
    return True


def _print_problem(slug: str, env: str, inventory: str, on: str) -> None:
    is_outside = IS_INSTALLED and not (project_around() or (ROOT / MARK).exists())
    is_open = not (env or inventory) and (is_outside or bool(other_environments()))
    if not is_open:
        _choose(env, inventory, on)
    if slug not in entries():
        same_name = [known for known in entries() if known.endswith(f"/{slug.rpartition('/')[2]}")]
        (nearest,) = difflib.get_close_matches(slug, same_name or entries(), 1, cutoff=0)
        raise StackError(f"there is no known problem `{slug}`", f"./inv help {nearest}")
    if is_open:
        pages.leave_environment_open()
    report.line(pages.text(entries()[slug], has_environment=not is_open))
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
