"""Refuses a command whose model names a host with the stack of another environment.

Playbooks begin with playbooks/steps/guard.yml. Many commands start no playbook and act on the hosts in
stack.json, so these hosts are asked here, without Ansible and without a password. Any doubt is left to that
playbook, which has the rules and the messages.
"""

from __future__ import annotations

import json
import shlex

from rabbitry.ansible import playbooks
from rabbitry.ansible.inventory import is_local
from rabbitry.ansible.inventory_files import require_secrets
from rabbitry.connections import connect
from rabbitry.errors import NoStack, StackError, listed
from rabbitry.stack import abilities, machine, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack
from rabbitry.stack.traits import Invocation


def check(environment: Environment, command: Invocation) -> None:
    """Raise StackError before `command` runs if it would reach the stack of another environment, or needs a
    project, a release or the file of secrets, and that is missing.
    """
    traits = command.traits
    # `playbooks.run` refuses this too, but the command may have stopped or deleted something by then.
    if environment.project_folder and command.applies_variables:
        require_secrets(environment)
    changes_projects = traits.projects in ("adds", "removes")
    if changes_projects:
        _refuse_projects_of_another_folder(environment)
    # `up` follows the inventory and not the model. Its short way compares the host's seal.
    if traits.changes == "everything":
        return
    if not (stack := Stack.saved(environment.stack)):
        return  # without a model only playbooks reach a host
    name = environment.app()
    if name and not changes_projects and name not in {app.name for app in stack.apps}:
        raise NoStack(f"the project `{name}` is not in the stack of this machine", "./inv up")
    abilities.require(environment, traits.needs, stack, command=command.name)
    if traits.hosts == "none":
        return  # it reaches no host, and must not ask for root
    connections = connect.to_all(environment, stack)
    answers = connect.at_once(connections, lambda connection: connection.whose_stack())
    if any(_names_another(answer, stack.env) for answer in answers):
        # This is refused, unless the inventory has other hosts by now. Then the model gets them too.
        playbooks.run("describe", environment)
        environment.mark_described()
    elif not all(
        connection.is_known_as_own(answer) for connection, answer in zip(connections, answers, strict=True)
    ):
        playbooks.run(playbooks.GUARD, environment, all_or_none=False)


def _refuse_projects_of_another_folder(environment: Environment) -> None:
    """Raise StackError if this machine's stack was set up from another folder and projects are involved,
    because each folder would remove the applications of the other.
    """
    other = machine.other_state(environment.name, environment.state)
    names = [project.name for project in project_folder.installed(other)] if other else []
    if not other or not (names or environment.project):
        return
    if abilities.runs_on(environment) == COMPOSE or not is_local(environment):
        return
    stack, root = f"the stack `{environment.name}` of this machine", other.parents[1]
    if environment.project:
        raise StackError(
            f"{stack} was set up from `{root}` in the meantime",
            "./inv init   # adds this project to that stack",
        )
    message = f"{stack} has the projects {listed(names)}, which are managed from `{root}`"
    raise StackError(message, f"cd {shlex.quote(str(machine.folder_for_commands(other)))}")


def _names_another(answer: str, env: str) -> bool:
    documents = [line for line in answer.splitlines() if '"env": ' in line]
    return bool(documents) and f'"env": {json.dumps(env)}' not in documents[0]
