"""The errors of an application's source that cannot be used as it is."""

from __future__ import annotations

from ...module_utils.messages.errors import HintedError


class ProjectError(HintedError, ValueError):
    """An application's source cannot be used as it is. The message completes "`stack_app_source` is `…`: …",
    and `hint` is a command to paste.

    `log` are the last lines of a program that failed, without secrets.
    """


class CommandError(ProjectError):
    """A program failed."""


class NoVersionError(CommandError):
    """A wheel cannot be built because its version comes from git's history, which the build lacks."""
