#!/usr/bin/python
"""Module managed_objects: declares a stack's objects at a managed RabbitMQ."""

from __future__ import annotations

import ssl
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.arguments.managed_objects import ARGUMENTS
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.rabbitmq import managed
from ..module_utils.rabbitmq.amqp import AmqpError, Connection
from ..module_utils.rabbitmq.management_api import Management
from ..module_utils.rabbitmq.objects import document

DOCUMENTATION = r"""
module: managed_objects
short_description: Declare exchanges, queues, bindings and policies at a managed RabbitMQ
description:
  - Declares them by AMQP as the applications' own accounts, and policies by the management API if there is
    one. What the accounts may not declare is returned, and does not fail the module.
  - Deletes and replaces nothing, and needs no other right on the host than to connect.
options:
  hosts:
    description: Nodes of the broker; the first one that answers is used.
    type: list
    elements: str
    required: true
  port: {description: Port for AMQP., type: int, required: true}
  tls: {description: Whether that port speaks TLS., type: bool, default: false}
  ca: {description: CAs of the broker as PEM; by default those of the system., type: str, default: ""}
  logins:
    description: An account for each virtual host, with C(vhost), C(username) and C(password).
    type: list
    elements: dict
    required: true
  passwords:
    description: Those of O(logins); the action adds them.
    type: list
    elements: str
    default: []
    no_log: true
  api: {description: URL of the management API., type: str, default: ""}
  api_username: {description: User of the management API., type: str, default: ""}
  api_password: {description: Password of O(api_username)., type: str, default: "", no_log: true}
  definitions:
    description: The objects, as for M(rabbitry.stack.definitions).
    type: dict
    required: true
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
changes: {description: Objects that were declared., type: list, elements: str, returned: success}
removed: {description: Bindings that declared ones replaced., type: list, elements: str, returned: success}
missing:
  description: Queues and exchanges that do not exist, and that the accounts may not declare.
  type: list
  elements: str
  returned: success
differs:
  description: Objects that exist with other properties, each with the reason.
  type: dict
  returned: success
unseen: {description: Why nobody could look at the policies., type: str, returned: success}
for_administrator:
  description: Definitions of all that the accounts may not declare, for C(rabbitmqctl import_definitions).
  type: dict
  returned: success
"""

# Seconds for one answer: a busy broker takes its time to make a replicated queue.
TIMEOUT = 60.0


def connect(params: dict[str, Any], login: dict[str, str]) -> Connection:
    """Open an AMQP connection to the first RabbitMQ node that answers. Raises the last node's OSError if none
    does, or AmqpError.
    """
    context = ssl.create_default_context(cadata=params["ca"] or None) if params["tls"] else None
    account = (login["username"], login["password"], login["vhost"])
    for host in params["hosts"][:-1]:
        try:
            return Connection(host, params["port"], *account, TIMEOUT, context)
        except OSError:
            continue
    return Connection(params["hosts"][-1], params["port"], *account, TIMEOUT, context)


def place(params: dict[str, Any]) -> str:
    """The broker's nodes and port, for messages."""
    return f"{' and '.join(params['hosts'])}, port {params['port']}"


def run(module: AnsibleModule) -> dict[str, Any]:
    """Declare the stack's exchanges, queues, bindings and policies at the managed RabbitMQ, and return the
    module's result.
    """
    params, check = module.params, module.check_mode
    wanted, outcome = document(params["definitions"]), managed.Outcome()
    user, password = params["api_username"], params["api_password"]
    api = Management(params["api"], user, password, 10, params["ca"]) if params["api"] else None
    for login in params["logins"]:
        own = {
            kind: [entry for entry in entries if entry.get("vhost") == login["vhost"]]
            for kind, entries in wanted.items()
        }
        bound = managed.bindings(api, login["vhost"])
        if api:
            api.close()  # the server would close the idle connection meanwhile
        try:
            broker = connect(params, login)
        except AmqpError as error:
            who = f"user `{login['username']}` on the virtual host `{login['vhost']}`"
            hint = "./inv up --check   # tries the login, and says which permissions it lacks"
            raise HintedError(f"RabbitMQ at {place(params)} refuses {who}: {error}", hint) from error
        with broker:
            managed.declare(broker, own, outcome, check, bound)
    managed.set_policies(api, wanted["policies"], outcome, check)
    return {
        "changed": bool(outcome.added or outcome.removed),
        "changes": outcome.added,
        "removed": outcome.removed,
        "missing": outcome.missing,
        "differs": outcome.differs,
        "unseen": outcome.unseen if wanted["policies"] else "",
        "for_administrator": outcome.may_not,
    }


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        try:
            module.exit_json(**run(module))
        except (AmqpError, OSError) as error:
            message = f"RabbitMQ at {place(module.params)} gives no answer: {error}"
            raise HintedError(message, "./inv up") from error


if __name__ == "__main__":
    main()
