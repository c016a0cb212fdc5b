"""Action `guard`: refuses a run on the stack of another environment, before a password is read."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import context

from ..module_utils.arguments.guard import ARGUMENTS
from ..module_utils.host.layout import LINUX
from ..plugin_utils import dry_state, guard, passwords, tags
from ..plugin_utils.fault import Fault, refusal
from ..plugin_utils.inventory import numbers
from .from_disk import ModuleRunner

Vars = dict[str, Any]


class ActionModule(ModuleRunner):
    """Refuses a run that must not start, such as one on a host with another environment's stack. The
    arguments are documented in plugins/modules/guard.py.
    """

    def run(self, tmp: str | None = None, task_vars: Vars | None = None) -> Vars:
        """Check whether the run may start, and return a failed result with `faults` if not. The check of a
        host or of containers also creates the controller's state directory. No host is changed.
        """
        result: Vars = super().run(tmp, task_vars)
        given = task_vars or {}
        _, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if arguments["tags_only"]:
            playbooks = context.CLIARGS.get("args", ())
            faults = tags.judge_options(playbooks, given["ansible_run_tags"], given["ansible_skip_tags"])
        elif arguments["part"]:
            faults = [guard.unvalidated_playbook_fault(arguments["part"])]
        else:
            state = Path(arguments["directory"])
            if arguments["any_environment"]:
                faults = []
            elif arguments["project"]:
                faults = self.judge_containers(arguments["project"], state, given)
            else:
                faults = self.judge_host(arguments["env"], str(given["inventory_hostname"]), given)
            if not faults:
                guard.prepare_state(state)
                with suppress(OSError):  # the first task that needs the folder reports it
                    passwords.drop_emptied(dry_state.state_for_run(state))
                if arguments["labels"] is not None:
                    result["knows_more"] = self.knows_more(state, arguments["labels"])
        return {**result, **refusal(faults)} if faults else {**result, "changed": False}

    def judge_host(self, env: str, host: str, given: Vars) -> list[Fault]:
        """Return a fault if the host has the stack of another environment than `env`. It asks by a shell
        command, which is faster than a module.
        """
        answer = self._low_level_execute_command(guard.command(), sudoable=True)
        if answer["rc"]:
            lines = tuple(f"{answer['stdout']}\n{answer['stderr']}".strip().splitlines())
            return [Fault(f"the environment of host {host} cannot be read", "./inv up --verbose", lines)]
        project = str(self._templar.template(given.get("stack_project", "")) or "")
        if faults := guard.judge_project(answer["stdout"], project, host, str(given.get("inventory_file"))):
            return faults
        found = guard.environment_in(answer["stdout"])
        return guard.judge_environment(found, env, host, os.environ.get("RABBITRY_COMMAND", ""))

    def knows_more(self, state: Path, labels: list[str]) -> bool:
        """Whether the host may know passwords, or how the applications `labels` were set up, that the
        controller's `state` lacks.
        """
        if not passwords.is_lacking(state) and numbers.knows_applications(state, labels):
            return False
        # Without root, as on a Mac, the stack's folders are not known yet.
        has_stack = f"test -e {LINUX.state} -o -e {LINUX.configuration}"
        return not self._connection.become or self._low_level_execute_command(has_stack)["rc"] != 1

    def judge_containers(self, project: str, state: Path, given: Vars) -> list[Fault]:
        """Return a fault if the containers of the compose `project` were set up from another checkout, which
        uses the same project name.
        """
        if not passwords.is_new(state):
            return []
        answer = self.run_module("rabbitry.stack.engine", {}, given)
        if "engine" not in answer:
            return [
                Fault(f"the containers of `{project}` cannot be listed: {answer.get('msg')}", "docker ps")
            ]
        return passwords.judge_contained(answer["engine"]["values"].get(project, ""), state, project)
