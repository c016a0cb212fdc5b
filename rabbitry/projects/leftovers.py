"""Deletes what the environment's state has of a project, so that a later one of its name starts anew."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files, trees
from ansible_collections.rabbitry.stack.plugins.plugin_utils import passwords
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts

from rabbitry.installation import LINK, read_link
from rabbitry.stack import owners
from rabbitry.stack.environment import Environment
from rabbitry.stack.project_folder import Project

# The reports of the trial imports, and the names of tasks for a shell's completion.
BY_APPLICATION = ("applications.json", "names.json")


def delete(environment: Environment, project: Project, *, with_password: bool) -> None:
    """Delete what the environment's state directory has of a project: its secrets, the files of `dev`, its
    facts and its record. The project's settings stay. Raises OSError.
    """
    state, name = environment.state, project.name
    secrets = [state / passwords.SECRETS / "secret_keys" / name]
    secrets += [owners.password(environment, owners.of_project(project))] if with_password else []
    for path in (*secrets, state / f"dev-{name}.json", state / f"dev-{name}.lock"):
        path.unlink(missing_ok=True)
    if not passwords.is_new(state):
        # Else the next run would miss them, and fetch the host's copies.
        passwords.remember(state)
    trees.delete(state / "client" / name)
    for document in BY_APPLICATION:
        _leave_out(state / document, name)
    link = read_link(Path(project.folder)) if project.folder else None
    if link and (link.state, link.name) == (state, name):
        (link.folder / LINK).unlink()
    # The record goes last: without it no command could finish the deletion.
    project.record(state).unlink()


def _leave_out(path: Path, name: str) -> None:
    """Take an application out of a file with {application: what is known of it}."""
    try:
        known = dict(json.loads(path.read_bytes()))
    except (FileNotFoundError, ValueError, TypeError):
        return
    if known.pop(name, None) is not None:
        files.write(path, f"{json.dumps(known, indent=2)}\n".encode(), 0o600)


def forget_queue_types(environment: Environment) -> None:
    """Note that the stack's queues are gone, so that a new cluster does not keep their type."""
    application_facts.forget_classic(str(environment.state))
