"""Remembers which deployments from this machine were proven, for `deploy --json`."""

from __future__ import annotations

import json
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.proof import NOT_PROVEN, PROVEN

from rabbitry.stack.environment import Environment

NAME, KEPT = "proofs.json", 50


def read(environment: Environment) -> dict[str, str]:
    """Return {deployment: PROVEN or NOT_PROVEN}, oldest first."""
    return files.json_or_empty(environment.state / NAME)


def remember(environment: Environment, run: str, *, is_proven: bool) -> None:
    latest = [*read(environment).items(), (run, PROVEN if is_proven else NOT_PROVEN)][-KEPT:]
    with suppress(OSError):  # the release is in use all the same
        files.write(environment.state / NAME, json.dumps(dict(latest)).encode(), 0o600)
