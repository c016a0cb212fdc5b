"""Answers a word that is no command. No hint is a command that deletes or stops."""

from __future__ import annotations

import shlex
from collections.abc import Iterable
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips

from rabbitry.errors import StackError
from rabbitry.stack.environment import known_names
from rabbitry.stack.traits import declared

# {a command of other tools: ours for the same purpose}.
ELSEWHERE = {
    **dict.fromkeys(("start", "install", "setup"), "up"),
    **{"stop": "down", "ps": "status", "uninstall": "destroy"},
}
# The services of a stack that has not been set up yet.
USUAL_SERVICES = ("rabbitmq-server", "redis-server", "stack-worker", "stack-beat", "stack-flower")


def nearest_command(word: str, commands: Iterable[str]) -> str:
    """The command that is meant by `word`; "" if it is neither a slip nor a word of other tools."""
    return ELSEWHERE.get(word) or slips.meant(word, commands)


def error(word: str, commands: Iterable[str], behind: str = "") -> StackError:
    """The error for a `word` that stands in a command's place, or `behind` a command that takes no word."""
    if not behind:
        nearest = nearest_command(word, commands)
        return StackError(f"there is no command `{word}`", _hint(nearest) if nearest else "./inv --help")
    message, quoted = f"`{behind}` does not take the word `{word}`", shlex.quote(word)
    if word in known_names():
        return StackError(f"{message}: an environment needs `--env`", _hint(behind, f" --env {quoted}"))
    if any(word in name for name in _services()):
        return StackError(
            f"{message}: it is for all services", f"./inv logs {quoted}   # shows the log of that one"
        )
    return StackError(message, f"./inv help {behind}")


def _hint(command: str, options: str = "") -> str:
    """The line that runs a command, or that prints its help if it may stop services or delete something."""
    return f"./inv help {command}" if declared(command).may_stop_or_delete else f"./inv {command}{options}"


def _services() -> Iterable[str]:
    """The names of the services of the default environment."""
    # Imported here, because `--list` and `--help` do not need the stack's model.
    from rabbitry.cli import completion_values

    with suppress(StackError, OSError):
        return list(completion_values.SOURCES["service"](completion_values.Line({})))
    return USUAL_SERVICES
