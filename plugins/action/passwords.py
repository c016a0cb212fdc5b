"""Copies passwords of an existing stack to a checkout that lacks them, before it would generate new ones."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

from ..plugin_utils import dry_state, passwords
from .from_disk import ModuleRunner


class ActionModule(ModuleRunner):
    """Copies a stack's passwords from its hosts to a checkout that lacks them. A first call reads `file` on
    the host, if `directory` lacks a password or `every` is set; `labels` are the entries of `stack_apps`
    whose numbers are needed. Run the action `guard` before, and this call with `no_log`.

    In a second call `found` names the registered variable with these results. Then the passwords are written
    to `directory`, which is on the controller and so does not count as a change of a host.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Read the host's passwords and return their {content}, or {skipped} if none is missing here. With
        the argument `found`, save what all hosts have returned.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        given, arguments = task_vars or {}, self._task.args
        state, every = dry_state.state_for_run(Path(arguments["directory"])), bool(arguments["every"])
        if "found" in arguments:
            answers = [
                given["hostvars"][host].get(arguments["found"], {}) for host in given["ansible_play_hosts"]
            ]
            contents = [base64.b64decode(answer["content"]) for answer in answers if answer.get("content")]
            passwords.take_over(state, contents, every=every)
            return {**result, "changed": False}
        names = arguments.get("labels") or ()
        if not (every or passwords.is_lacking(state) or passwords.lacks_numbers(state, names)):
            return {**result, "skipped": True}
        answer = self.run_module("ansible.builtin.slurp", {"src": arguments["file"]}, given)
        if answer.get("unreachable"):
            return {**result, **answer}
        # A new host does not have the file.
        return {**result, "changed": False, "content": answer.get("content", "")}
