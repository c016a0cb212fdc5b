#!/usr/bin/python
"""Module redis_settings: waits for Redis, and changes its running settings to the declared ones."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.arguments.redis_settings import ARGUMENTS
from ..module_utils.arguments.spec import defaults, extended
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.records.ledger import ROOT, Ledger
from ..module_utils.records.ledger_entry import Facts
from ..module_utils.redis import settings
from ..module_utils.redis.client import NotReady, Refused
from ..module_utils.redis.settings import Outcome, Server
from ..module_utils.services import request, restarts

DOCUMENTATION = r"""
module: redis_settings
short_description: Change the settings of a running Redis to the declared ones
description:
  - Waits until Redis has loaded its data, and accepts the declared password.
  - Compares C(CONFIG GET) and the rules of the user C(default) with the declared settings. Corrects
    differences by C(CONFIG SET), which no client notices, or by a restart for settings that Redis refuses to
    change.
  - Fails when the running Redis saves its data to another directory or file than declared, since intruders
    change that.
  - Undeclared users are kept, with a warning.
options:
  owner: {description: Name of the ledger that records the settings., type: str, required: true}
  service: {description: Name of the service to restart if necessary., type: str, required: true}
  host: {description: Address on which Redis listens., type: str, default: 127.0.0.1}
  port: {description: Port of Redis., type: int, default: 6379}
  password: {description: Password of the user C(default)., type: str, required: true, no_log: true}
  former_password:
    description: The earlier password that O(password) replaces. With it the new one is set without a restart.
    type: str
    default: ""
    no_log: true
  keep_former:
    description: Whether O(former_password) stays valid too, while clients change to the new one.
    type: bool
    default: false
  default_login:
    description: Whether the user C(default) needs no password. O(password) is then the user C(rabbitry)'s.
    type: bool
    default: false
  users:
    description: The lines of an ACL for the users of applications. Those of removed applications are deleted.
    type: str
    default: ""
    no_log: true
  settings: {description: Text of Redis' configuration file., type: str, required: true}
  replicates:
    description: Whether this Redis has a master, or may get one, to which it logs in with the same password.
    type: bool
    default: false
  restart:
    description: The command that restarts Redis when O(service) runs in a container.
    type: list
    elements: str
    default: []
  ledgers:
    description: Directory of the ledgers; a Redis in a container has another one than the host.
    type: path
    default: /var/lib/rabbitry/ledger
  timeout: {description: Seconds until Redis must answer., type: int, default: 60}
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
remarks: {description: A line with the reason for a restart., type: list, elements: str, returned: success}
"""


def run(module: AnsibleModule) -> Outcome:
    """Give the running Redis its declared settings, and return what changed. Raises the exceptions of
    `Server.converge`.
    """
    params = module.params
    arguments = defaults(request.ARGUMENTS)
    arguments |= {"names": [params["service"]], "state": "restarted"}
    declared = settings.parse(params["settings"])

    def restart() -> None:
        if params["restart"]:
            module.run_command(params["restart"], check_rc=True)
        else:
            request.execute(arguments, check=False)

    server = Server(
        host=params["host"],
        port=params["port"],
        password=params["password"],
        declared=declared,
        timeout=params["timeout"],
        restart=restart,
        former=params["former_password"],
        keep_former=params["keep_former"],
        replicates=params["replicates"],
        default_login=params["default_login"],
        users=params["users"],
    )
    if module.check_mode:
        return server.predict()
    outcome = server.converge()
    ledger = Ledger(params["owner"], Path(params["ledgers"]))
    facts = Facts(host=params["host"], port=params["port"], declared=declared)
    if params["replicates"]:
        facts["replicates"] = True
    if params["default_login"]:
        facts["default_login"] = True
    if params["users"]:
        facts["acl"] = params["users"]
    ledger.record("settings", "redis", **facts)
    ledger.save()
    return outcome


def main() -> None:
    with ansible_module(extended(ARGUMENTS, ledgers={"default": str(ROOT)}), names_host=True) as module:
        try:
            outcome = run(module)
        except (NotReady, Refused) as error:
            hint = f"redis-cli -h {module.params['host']} -p {module.params['port']} ping"
            raise HintedError(str(error), hint) from error
        for user in outcome.undeclared:
            module.warn(f"the {user} is not in the inventory, but can log in to Redis; it was not deleted")
        reasons = ", ".join(change.name for change in outcome.changes)
        restart = restarts.remark(module.params["service"], f"only that corrects {reasons}")
        module.exit_json(
            remarks=[restart] if outcome.restarted else [],
            changed=bool(outcome.changes),
            diff=settings.as_diff(outcome.changes),
        )


if __name__ == "__main__":
    main()
