#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Collect facts on the services of a host; changes nothing."""

from __future__ import annotations

DOCUMENTATION = r"""
module: evidence
short_description: Collect facts on the services of a host
version_added: "0.2.0"
author: The Rabbitry contributors
description:
  - Deprecated, and kept for playbooks of users. The commands call the same functions without Ansible.
  - Asks supervisor and servers on the host itself, in one process. Changes nothing. A service that is down or
    does not answer is reported in the result, and does not fail the module.
options:
  collector:
    description:
      - What to collect. V(evidence.collect) is all that shows why services do not work, from logs, processes,
        servers, the application and the machine, with secrets masked. V(evidence.status) is the state of
        services, queues, consumers and memory.
      - V(watch.report) is what the host's watcher sees, and the alerts it sent. V(watch.trial) sends a test
        to every alert address, and returns where it was delivered.
    type: str
    choices: [evidence.collect, evidence.status, watch.report, watch.trial]
    default: evidence.collect
  stack:
    description: The description of the stack, as in its file stack.json.
    type: dict
    required: true
  secrets:
    description: Passwords by the names that O(stack) has for them.
    type: dict
    required: true
    no_log: true
  host:
    description: Name of this host in O(stack).
    type: str
    required: true
attributes:
  check_mode:
    description: Changes nothing in any mode.
    support: full
  diff_mode:
    description: There is no difference to show.
    support: none
"""

EXAMPLES = r"""
- name: Collect the evidence
  rabbitry.stack.evidence:
    stack: "{{ lookup('ansible.builtin.file', 'stack.json') | from_json }}"
    secrets: {monitor: "{{ stack_monitor_password }}", redis: "{{ stack_redis_password }}"}
    host: "{{ inventory_hostname }}"
  register: __evidence
"""

RETURN = r"""
evidence:
  description:
    - For V(evidence.collect) the C(sections) by name, and C(faults) for those that could not be read; also
      C(schema), C(host), C(time) and C(seconds). For others see the function of that name in module_utils.
  type: dict
  returned: success
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.arguments.evidence import ARGUMENTS
from ..module_utils.facts.evidence import collect, status
from ..module_utils.facts.evidence.question import Question
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.services.control import SupervisorError
from ..module_utils.stack.model import Stack
from ..module_utils.watch import report

COLLECTORS: dict[str, Callable[[Mapping[str, Any]], object]] = {
    "evidence.collect": lambda params: collect.collect(_question(params)),
    "evidence.status": lambda params: status.take(_question(params)),
    "watch.report": lambda params: report.report(),
    "watch.trial": lambda params: report.try_targets(),
}


def _question(params: Mapping[str, Any]) -> Question:
    try:
        return Question(Stack.from_data(params["stack"]), params["secrets"], params["host"])
    except ValueError as error:
        raise HintedError(f"`stack` is not the content of a stack.json: {error}", "./inv describe") from error


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        params = module.params
        if params["host"] not in [each["name"] for each in params["stack"]["hosts"]]:
            raise HintedError(f"host `{params['host']}` is not in the stack", "./inv describe")
        try:
            module.exit_json(changed=False, evidence=COLLECTORS[params["collector"]](params))
        except SupervisorError as error:
            raise HintedError(f"{error} (host {params['host']})", error.hint) from error


if __name__ == "__main__":
    main()
