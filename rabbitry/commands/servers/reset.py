"""The command `reset`: empties RabbitMQ if the user agrees, and declares the inventory's objects again."""

from __future__ import annotations

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError, listed
from rabbitry.hosts.ask import host_states
from rabbitry.projects import scope
from rabbitry.smoke.proof import prove
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.status import contents
from rabbitry.status.health import Overview


def reset(environment: Environment, *, yes: bool = False) -> None:
    """Empty the broker if the user agrees, after exporting its definitions. Redis and beat's schedule stay.

    StackError when the user declines, the definitions cannot be exported, or no task runs afterwards.

    --yes, -y: do not ask for confirmation
    """
    stack = current(environment)
    abilities.require(environment, "reset", stack)
    scope.refuse_beside_others(environment, stack, "reset", "empty the broker")
    overview = Overview(stack, host_states(environment, stack))
    report.line(f"This empties {contents.broker_of(stack)}.")
    report.table(
        [
            *([("  projects", listed(names))] if (names := scope.projects(environment, stack)) else []),
            ("  messages", contents.messages(overview)),
            ("  also goes", "every user, virtual host, queue and policy that the inventory does not declare"),
            ("  stays", "the keys in Redis, the applications' files, and an export of the definitions"),
        ]
    )
    if not yes and not report.confirm("Empty the broker?"):
        raise StackError("nothing was reset", "./inv reset --yes")
    with report.progress() as progress:
        playbooks.run("reset", environment, listen=progress.hear)
        prove(environment, stack, progress)
    exported = max((environment.state / "backup").glob("definitions-*.json"))
    report.line(f"the broker now has only the declared objects; its former definitions: {exported}")
