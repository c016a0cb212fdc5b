"""The command `describe`: writes the stack's model, which the other commands read, from the inventory."""

from __future__ import annotations

from rabbitry import report, unexpected
from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.hosts import unchanged
from rabbitry.stack import absent, changes
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def describe(environment: Environment, as_json: bool = False) -> None:
    """Write stack.json and print its path with an overview, or print the file itself.

    --json, -j: print the description as JSON
    """
    if not _is_known(environment):
        with report.progress() as progress:
            playbooks.run("describe", environment, listen=progress.hear, all_or_none=False)
    environment.mark_described()
    stack = Stack.load(environment.stack)
    absent.name(environment, connect.unreachable(environment, stack).values())
    if as_json:
        report.foreign(environment.stack.read_text(encoding="utf-8").rstrip())
        return
    report.table(
        [(host.name, ", ".join(service.name for service in host.services)) for host in stack.hosts],
        ("host", "services"),
    )
    for app in stack.apps:
        changes.show(app)
    report.line(f"\nmodel: {environment.stack}")


def _is_known(environment: Environment) -> bool:
    """Whether the last run has written the description, from inputs that are still the same."""
    with unexpected.shortcut():
        if unchanged.can_compare(environment, unchanged.ALL_BUT_SOURCES):
            connections = connect.to_all(environment, Stack.load(environment.stack))
            return not any(connection.needs_ansible() for connection in connections)
    return False
