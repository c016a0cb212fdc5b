"""The error of a failed deployment; in its own file, because image builds copy as few files as possible."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Sequence

from ..messages.errors import HintedError

# A builder may put anything before a line of a build's output.
REFUSAL = re.compile(r"rabbitry-refusal:([A-Za-z0-9+/=]+)")


class DeploymentError(HintedError):
    """A step of a deployment has failed. The error has a message, a hint (a command or setting that helps),
    and the last lines of the step's output.

    `missing` in its result is a module or program that no package has. If the application cannot start,
    `cause` is its own error, and `variables` are those that it lacks.
    """

    cause = ""
    variables: Sequence[str] = ()

    def because(self, cause: str, variables: Sequence[str]) -> DeploymentError:
        self.cause, self.variables = cause, variables
        return self


class CannotImportError(DeploymentError):
    """The import of the application's module has raised an exception, or has not ended."""


class ServersNeededError(Exception):
    """The application's test import needs the stack's broker or Redis, which this run has yet to set up."""


def refusal(error: DeploymentError) -> str:
    """Encode an error as one line of an image build's output, from which `raise_refusal` raises it again."""
    text = json.dumps([error.message, error.hint, error.log, error.result.get("missing", "")])
    return f"rabbitry-refusal:{base64.b64encode(text.encode()).decode()}"


def raise_refusal(output: str) -> None:
    """Raise the DeploymentError of a build, if its output has one."""
    if found := REFUSAL.search(output):
        message, hint, log, missing = json.loads(base64.b64decode(found[1]))
        raise DeploymentError(message, hint, log, missing=missing)
