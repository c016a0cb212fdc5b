"""The command `secrets`: prints one password of an environment, or lists their names."""

from __future__ import annotations

import json
import shlex

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.errors import StackError, listed
from rabbitry.projects import scope
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.secrets import read


def secrets(environment: Environment, name: str = "", *, fetch: bool = False, as_json: bool = False) -> None:
    """Print a secret or a table of all, or copy them from the hosts.

    --name, -n: the password's name; you can omit `--name` itself
    --fetch: copy the passwords from the hosts; use this after a colleague has changed them
    --json, -j: print the list as JSON
    """
    if fetch:
        _fetch(environment)
        return
    known_secrets = read(environment)
    if name == "flower" and (stack := Stack.saved(environment.stack)):
        meant = next((app for app in stack.apps if app.name == environment.app()), stack.app)
        name = stack.account_of(meant, name).secret
    if name and name not in known_secrets:
        raise StackError(f"no secret `{name}`; known: {listed(sorted(known_secrets))}", "./inv secrets")
    if name:
        report.foreign(
            json.dumps({"schema": 1, "secret": known_secrets[name]}) if as_json else known_secrets[name]
        )
        return
    stack = Stack.load(environment.stack)
    accounts = (*stack.accounts.values(), *(app.account for app in stack.apps))
    users = {account.secret: account.username for account in accounts}
    # Without RabbitMQ nobody asks for the passwords of its accounts.
    unused = set() if stack.has_amqp else set(users) - {"redis", "flower"}
    own = [stack.account_of(app, role) for app in stack.apps for role in ("flower", "redis")]
    users |= {account.secret: account.username for account in own}
    unused |= {"flower"} - {account.secret for account in own}
    for app in scope.other_apps(environment, stack):
        unused |= {app.account.secret, *(f"{kind}/{app.name}" for kind in ("secret_key", "flower", "redis"))}
    shown = sorted(known_secrets.keys() - unused)
    found = {known: users.get(known) or known.partition("/")[2] for known in shown}
    if as_json:
        rows = [{"name": known, "user": user} for known, user in found.items()]
        report.document(secrets=rows)
        return
    report.table(
        [(known, user, f"./inv secrets {shlex.quote(known)}") for known, user in found.items()],
        ("secret", "user", "print it"),
    )


def _fetch(environment: Environment) -> None:
    """Copy the passwords that are in use from the stack's hosts, which another checkout may have set up."""
    before = read(environment) if environment.secrets.exists() else {}
    with report.progress() as progress:
        extra = {"rabbitry_fetches": True}
        playbooks.run("describe", environment, extra=extra, listen=progress.hear, all_or_none=False)
    environment.mark_described()
    changed = [name for name, text in read(environment).items() if before.get(name) != text]
    report.line(f"copied from the hosts: {', '.join(changed) or 'nothing, all passwords are known here'}")
