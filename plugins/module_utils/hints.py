"""Adds an environment's options to the commands in a text. The watcher uses it too, on the hosts."""

from __future__ import annotations

import re

# Commands that work on no stack, and so take no environment.
WITHOUT_STACK = ("bench", "explain", "init", "lint", "molecule", "new", "render", "test")
# One of our commands in a text: its name, then its words up to where a shell or a sentence ends it.
COMMAND = re.compile(r"\./inv (?P<name>[a-z][a-z-]*)(?=(?P<words>(?:(?!\./inv | -- )[^\n`&|;#])*))")
CHOOSES_ENVIRONMENT = re.compile(r" (?:--env|-e|--inventory|-i)[ =]")


def with_environment_option(text: str, option: str, on: str = "") -> str:
    """Add `option`, such as ` --env shop`, to each `./inv` command in `text` that names no environment.

    With `on`, a command that does not say where the stack runs gets `--on` too.
    """

    def complete(command: re.Match[str]) -> str:
        if command["name"] in WITHOUT_STACK:
            return command[0]
        environment = "" if CHOOSES_ENVIRONMENT.search(command["words"]) else option
        return command[0] + environment + (f" --on {on}" if on and " --on" not in command["words"] else "")

    return COMMAND.sub(complete, text)
