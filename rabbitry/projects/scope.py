"""Decides which project a command is for, and what of the stack is that project's."""

from __future__ import annotations

import re
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.messages import hints

from rabbitry import report
from rabbitry.errors import StackError, listed
from rabbitry.stack import owners, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Stack
from rabbitry.stack.traits import declared


def select_environment(environment: Environment, *, is_whole: bool) -> Environment:
    """Select the environment of the running command, and return it. With `is_whole` (`--all`) it stands for
    the whole stack instead of the folder's project, and printed hints get `--all` too.
    """
    if not (is_whole and environment.project):
        return environment.select()
    whole = replace(environment, project=None).select()
    report.complete_commands(lambda text: whole.with_option(hints.COMMAND.sub(_for_all, text)))
    return whole


def _for_all(command: re.Match[str]) -> str:
    has_option = declared(command["name"]).projects == "one or all"
    return command[0] + (" --all" if has_option and not re.search(" --a(ll|pp)", command["words"]) else "")


def for_project(environment: Environment, name: str) -> Environment:
    """The environment for the project of this name; StackError if it has none."""
    known = {project.name: project for project in project_folder.recorded(environment.state)}
    if name not in known:
        raise StackError(f"the stack has no project `{name}`; known: {listed(known)}", "./inv status")
    return replace(environment, project=known[name])


def other_apps(environment: Environment, stack: Stack) -> tuple[App, ...]:
    """The applications that the command is not for."""
    return tuple(app for app in stack.apps if environment.app() not in ("", app.name))


def stack_for_command(environment: Environment, stack: Stack) -> Stack:
    """Return the stack with its servers and only the applications that the command is for."""
    return stack.without_apps(other_apps(environment, stack))


def projects(environment: Environment, stack: Stack) -> list[str]:
    """Return the names of the projects and applications that have data in the stack, including removed
    projects; [] for a stack without projects.
    """
    if not project_folder.recorded(environment.state):
        return []
    return [owner.name for owner in owners.with_data(environment, stack)]


def refuse_beside_others(environment: Environment, stack: Stack, command: str, action: str) -> None:
    """Raise StackError if a command for one project would affect other projects too; `action` says how, for
    the message.
    """
    others = [name for name in projects(environment, stack) if name != environment.app()]
    if environment.project and others:
        message = f"`{command}` for `{environment.app()}` would {action} of {listed(others)} too"
        raise StackError(message, f"./inv {command} --all")
