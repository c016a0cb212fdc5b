"""Reads and deletes an environment's passwords; no other module reads secrets.json."""

from __future__ import annotations

import json
from collections.abc import Mapping

from rabbitry.errors import NoStack, StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, BROKER, Stack

# Files in the folder of secrets that are not passwords and stay when passwords are deleted.
KEPT = ("secret_key", "secret_keys", "erlang_cookie", "certificates", "numbers")


def read(environment: Environment) -> Mapping[str, str]:
    """{name: secret}; StackError when `describe` or `up` has not written the file yet."""
    try:
        secrets = json.loads(environment.secrets.read_text(encoding="utf-8"))
    except FileNotFoundError as error:
        raise NoStack(f"no secrets are known here: `{environment.secrets}` is missing", "./inv up") from error
    except (OSError, ValueError) as error:
        raise StackError(f"`{environment.secrets}` cannot be used: {error}", "./inv describe") from error
    return {str(name): str(value) for name, value in secrets.items()}


def of_others(stack: Stack) -> set[str]:
    """The names of the passwords of managed servers."""
    of_broker = {"admin", "monitor", *(app.account.secret for app in stack.apps)}
    by_service = {BROKER: of_broker, BACKEND: {"redis"}}
    return {secret for service in stack.managed for secret in by_service[service]}


def forget(environment: Environment) -> None:
    """Delete the passwords, so that the next run makes new ones. Signing keys and the Erlang cookie stay.

    So do passwords of managed servers, which no run can change there.
    """
    folder = environment.state / "secrets"
    theirs = of_others(Stack.load(environment.stack)) if environment.stack.exists() else set()
    for path in [path for path in folder.rglob("*") if path.is_file()]:
        name = path.relative_to(folder)
        if name.parts[0] not in KEPT and str(name) not in theirs:
            path.unlink()
