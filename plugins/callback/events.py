"""Writes the events of a running playbook as JSON lines, for another program."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import threading
import time
from collections.abc import Sequence
from typing import Any, TextIO

from ansible.errors import AnsibleError
from ansible.playbook.task import Task
from ansible.plugins.callback import CallbackBase
from ansible.template import Templar

from ..plugin_utils.explanation import ROLE_VARIABLE, explanation, inventory_names, reworded
from ..plugin_utils.fault import Fault
from ..plugin_utils.preflight import ssh_access

DOCUMENTATION = """
name: events
type: aggregate
short_description: Writes the events of a playbook as JSON lines
description:
  - Writes a JSON object for each event to the file in E(RABBITRY_EVENTS), or nothing without that variable.
  - "Events: C(play) with name, in_turn for plays with C(serial), and the play's variables C(rabbitry_inner)
    and C(rabbitry_outcome); C(task) with name; C(result) with host, task, status, seconds, msg,
    hint, log, faults and notes; C(stats) with counts for each host, and with the answers that tasks have
    given to C(set_stats) as C(rabbitry_answers); C(logins) with those given as C(rabbitry_logins)."
  - With E(RABBITRY_PID), the process that has started the playbook, it ends the playbook when that
    process is gone.
requirements:
  - enable in configuration
"""

# Seconds between two looks at the process that has started the playbook.
PARENT_POLL = 0.2


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "rabbitry.stack.events"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self._stream: TextIO | None = None
        # A host runs one task at a time.
        self._started: dict[str, float] = {}
        # What each host calls itself, once a result has told that.
        self._hostnames: dict[str, str] = {}
        self._play: Any = None
        path = os.environ.get("RABBITRY_EVENTS")
        if path:
            self._stream = open(path, "a", encoding="utf-8", buffering=1)  # noqa: SIM115, PTH123
        else:
            self.disabled = True
        if path and (command := os.environ.get("RABBITRY_PID")):
            end_with(int(command))
            # Ansible's workers have sessions of their own, so a kill of the process group misses them.
            playbook = os.getpid()
            os.register_at_fork(
                after_in_child=lambda: end_with(playbook) if os.getppid() == playbook else None
            )

    def _write(self, event: str, **facts: Any) -> None:
        if self._stream is not None:
            # The reading program may have ended.
            with contextlib.suppress(BrokenPipeError):
                self._stream.write(json.dumps({"event": event, **facts}, default=str) + "\n")

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._play = play
        # With `serial` Ansible starts the play once for each batch of hosts.
        inner, outcome = play.vars.get("rabbitry_inner", False), play.vars.get("rabbitry_outcome", "")
        self._write("play", name=play.get_name(), in_turn=bool(play.serial), inner=inner, outcome=outcome)

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:
        # In a role `get_name` would give `ROLE : NAME`.
        self._write("task", name=task.name or task.action)

    v2_playbook_on_handler_task_start = v2_playbook_on_task_start

    def v2_runner_on_start(self, host: Any, task: Task) -> None:
        self._started[host.get_name()] = time.monotonic()

    def v2_runner_on_ok(self, result: Any) -> None:
        self._result(result, "changed" if result.is_changed() else "ok")

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._result(result, "failed")

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._result(result, "skipped")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        variables, host = self._variables(result), result.host.get_name()
        access = ssh_access.HostAccess(
            host=host,
            ssh=(),
            user="",
            inventory=str(variables.get("inventory_file") or "inventory"),
            connection=str(self._resolved(variables, "ansible_connection") or "ssh"),
        )
        # The command has its own words for ssh.
        faults = [] if access.is_ssh else [ssh_access.login_fault(access, str(result.result.get("msg")))]
        self._result(result, "unreachable", faults)

    def _result(self, result: Any, status: str, faults: Sequence[Fault] = ()) -> None:
        host = result.host.get_name()
        said = {**result.result, "faults": [fault.as_dict() for fault in faults]} if faults else result.result
        hostname = self._hostnames[host] = said.get("hostname") or self._hostnames.get(host, "")
        began = self._started.pop(host, time.monotonic())
        self._write(
            "result",
            host=host,
            task=result.task.name or result.task.action,
            status=status,
            **({"kind": kind} if (kind := result.task.vars.get("rabbitry_fault_kind")) else {}),
            seconds=round(time.monotonic() - began, 3),
            **self._with_inventory_names(explanation({**said, "hostname": hostname}, host), result),
        )

    def _with_inventory_names(self, explained: dict[str, Any], result: Any) -> dict[str, Any]:
        """Replace the variables of roles in an explanation by the inventory's variables that set them."""
        faults = [explained, *explained["faults"], *explained["notes"]]
        texts = (f"{fault.get('message')} {fault.get('msg')} {fault.get('hint')}" for fault in faults)
        if not any(map(ROLE_VARIABLE.search, texts)):
            return explained
        variables = self._variables(result)
        app = self._resolved(variables, "wiring_app")
        # A project writes the variables of a single application.
        name = app["name"] if app and not app.get("project") else ""
        return reworded(explained, lambda text: inventory_names(text, variables, name))

    def _variables(self, result: Any) -> Any:
        return self._play.get_variable_manager().get_vars(play=self._play, host=result.host, task=result.task)

    def _resolved(self, variables: Any, name: str) -> Any:
        """The value of a variable; None if it cannot be resolved, so that the fault is reported anyway."""
        with contextlib.suppress(AnsibleError):
            return Templar(loader=self._play.get_loader(), variables=variables).template(variables.get(name))
        return None

    def v2_playbook_on_stats(self, stats: Any) -> None:
        hosts = {host: stats.summarize(host) for host in sorted(stats.processed)}
        given = stats.custom.get("_run", {})
        if "rabbitry_logins" in given:
            self._write("logins", hosts=given["rabbitry_logins"])
        self._write("stats", hosts=hosts, answers=given.get("rabbitry_answers", {}))


def end_with(parent: int) -> None:
    """End this process when its parent has ended, however it did; Ansible then ends what it has started."""

    def watch() -> None:
        while os.getppid() == parent:
            time.sleep(PARENT_POLL)
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=watch, daemon=True).start()
