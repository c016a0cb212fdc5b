"""Refuses what a kind of stack cannot do, with the reason from module_utils/stack/abilities.py."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.stack import abilities
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.abilities import Ability, Kind

from rabbitry.errors import NoStack, StackError, listed
from rabbitry.installation import IS_INSTALLED
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def require(
    environment: Environment,
    ability: Ability,
    stack: Stack | None = None,
    *,
    app: str = "",
    command: str = "",
) -> None:
    """Raise StackError, with the reason and a hint, if the stack lacks an ability.

    Of a `stack`, only the application that the command is for counts. Without one the environment tells the
    kinds, also before its first `up`. `command` is for the message.
    """
    name = environment.app(app)
    meant = tuple(one for one in stack.apps if name in ("", one.name)) if stack else ()
    kinds = replace(stack, apps=meant).kinds if stack else _kinds(environment, ability)
    if refusal := abilities.refusal(kinds, ability):
        fields = {
            "env": environment.name,
            "command": command.replace("_", "-"),
            "app": meant[0].name if meant else name,
            "apps": listed(one.name for one in meant),
            "up": "./inv init && ./inv up" if environment.project and IS_INSTALLED else "./inv up",
        }
        error = NoStack if refusal.may_mean_another_stack else StackError
        raise error(refusal.reason.format_map(fields), refusal.hint.format_map(fields))


def can(environment: Environment, ability: Ability) -> bool:
    """Whether the stack has an ability, also before its first `up`; with a model, ask `Stack.can`."""
    return abilities.refusal(_kinds(environment, ability), ability) is None


def _kinds(environment: Environment, ability: Ability) -> Iterator[Kind]:
    if environment.is_found:
        yield "found servers"
    yield abilities.place_kind(runs_on(environment))
    # A damaged model stops only the commands that depend on its broker: `up` has to write a new one.
    of_brokers = abilities.broker_kinds(is_redis=True, is_managed=True)
    if environment.stack.exists() and abilities.refusal(of_brokers, ability):
        yield from (kind for kind in Stack.load(environment.stack).kinds if kind in of_brokers)


def runs_on(environment: Environment) -> str:
    """Return where the stack runs, `hosts` or `compose`: from the command line, else from the stack's saved
    model; "" if neither says it.
    """
    stack = None if environment.on else Stack.saved(environment.stack)
    return stack.runs_on if stack else environment.on
