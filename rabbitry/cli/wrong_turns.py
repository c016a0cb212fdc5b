"""Adds to an error about the environment what the user may have meant, and repeats the command for that."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import without_remarks

from rabbitry.cli.nearest_option import DELETING
from rabbitry.cli.words import as_invoke_reads
from rabbitry.errors import INTERRUPTED, NoStack, StackError, UnknownEnvironment, listed
from rabbitry.installation import ROOT, link_around, project_around
from rabbitry.stack import machine
from rabbitry.stack.environment import DEFAULT, other_environments
from rabbitry.stack.traits import Invocation


@contextmanager
def explained(command: Invocation) -> Iterator[None]:
    """Give an error of the block a hint for the environment that was misspelt or left out."""
    try:
        yield
    except UnknownEnvironment as error:
        deletes = command.has(option.replace("-", "_") for option in DELETING)
        if not error.meant or deletes or command.traits.may_stop_or_delete:
            raise
        raise StackError(error.message, _repeated(command, error.meant)) from error
    except NoStack as error:
        if command.has(["env", "inventory"]):
            raise
        raise _with_other_stacks(error, command) from error
    except (StackError, KeyboardInterrupt) as error:
        code, more = (error.exit_code, error.more) if isinstance(error, StackError) else (INTERRUPTED, ())
        if command.changes != "everything" or code != INTERRUPTED or command.has(["watch"]):
            raise
        message = (
            "`up` was interrupted; an installation of packages that has begun finishes in the background"
        )
        hint = f"{_repeated(command, '')}   # does the rest"
        raise StackError(message, hint, more=more, exit_code=code) from error


def _with_other_stacks(error: NoStack, command: Invocation) -> StackError:
    """The error of a command without `--env`, with the stacks that the user may have meant instead."""
    link = link_around()
    default = link.env if link else DEFAULT
    others = other_environments()
    elsewhere = None if link else machine.other_state(default, ROOT / ".state" / default)
    message, hint = error.message, without_remarks(error.hint)
    if elsewhere and not project_around():
        folder = machine.folder_for_commands(elsewhere)
        message = f"this machine's stack `{default}` was not set up from `{ROOT}`, but from `{folder}`"
        hint = f"cd {shlex.quote(str(folder))} && {_repeated(command, '')}"
    elif not others:
        return error
    if not others:
        return StackError(message, hint)
    message += f"; other environments: {listed(others)}"
    if not command.traits.may_hint_servers:
        return StackError(f"{message} (with `--env`)", hint if elsewhere else error.hint)
    return StackError(message, f"{_repeated(command, others[0])}   # or, for this machine: {hint}")


def _repeated(command: Invocation, env: str) -> str:
    """The typed command for the environment `env`, or with "" for the default one. It asks again."""
    name, *typed = as_invoke_reads(sys.argv[1:])
    name = name.removeprefix("--")  # `help` is an option for Invoke.
    if name != command.name.replace("_", "-"):
        # A task of the user's own has started it.
        name, typed = command.name.replace("_", "-"), []
    end = typed.index("--") if "--" in typed else len(typed)
    own, kept = iter(typed[:end]), []
    for word in own:
        if word in ("--env", "-e"):
            next(own, "")
        elif word not in ("--yes", "-y") and not word.startswith("--env="):
            kept.append(word)
    return shlex.join(["./inv", name, *(["--env", env] if env else []), *kept, *typed[end:]])
