"""Action `seal`: runs the module with the name of the user, and explains its refusal during another run."""

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

from ..module_utils.messages.hints import for_ansible
from ..module_utils.records.current_run import LEASE
from ..plugin_utils import dry_state, passwords, run_owner
from .from_disk import ModuleRunner

FORCE = "RABBITRY_TAKE_OVER"


class ActionModule(ModuleRunner):
    """Runs the module `seal`, which records on a host that a run begins or has completed. It takes the
    module's arguments, and `passwords_of`: the state directory with the passwords to keep.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module `seal` with the user, machine and checkout of this run, and return its result. If
        another run is in progress on the host, the result's message says whose it is.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        given = task_vars or {}
        # A command has locked this folder, whatever the inventory says.
        folder = os.environ.get("RABBITRY_STATE") or self._templar.template(given.get("stack_state_dir", "."))
        # A run locks a host before it gives that host a password.
        passwords.flush(Path(folder))
        who = run_owner.of_this_run(Path(folder))
        # A command renews the records of its playbook.
        lease = {"lease": LEASE} if os.environ.get("RABBITRY_PID") else {}
        arguments = {**self._task.args, "run": {**who, **lease}, "force": bool(os.environ.get(FORCE))}
        arguments["project"] = self._templar.template(given.get("stack_project", ""))
        if state := arguments.pop("passwords_of", None):
            arguments["passwords"] = passwords.for_host(
                dry_state.state_for_run(Path(state)), given["group_names"]
            )
            if self._connection.transport == "local":
                arguments["directory"] = str(Path(state).resolve())
        answer = self.run_module("rabbitry.stack.seal", arguments, task_vars)
        if busy := answer.get("busy"):
            answer |= for_ansible(busy_error(busy, str(given["inventory_hostname"])))
        elif state and not answer.get("failed") and not self._task.check_mode:
            passwords.remember(Path(state))
        return {**result, **answer}


def busy_error(run: dict[str, Any], host: str) -> dict[str, str]:
    """Return the error {msg, hint} that tells the user who has another run in progress on the host."""
    began = time.strftime("%H:%M on %d %B", time.localtime(time.time() - run["age"]))
    command = os.environ.get("RABBITRY_COMMAND") or "./inv up"
    return {
        "msg": f"`{run['verb']}` is running on host {host}: `{run['user']}` started it on `{run['machine']}` "
        f"at {began}, in `{run['checkout']}`; nothing was changed",
        "hint": f"{FORCE}=1 {command}   # only if that run was interrupted",
    }
