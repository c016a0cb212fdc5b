#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Restore the owners and modes of all files that Rabbitry or its services have written on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ownership
short_description: Restore the owners and modes of all files in the ledgers of a host
author: The Rabbitry contributors
description:
  - Corrects the owners and modes that a service started as root, or a C(chmod) by hand, has changed. It needs
    only the ledgers.
  - Covers files, links, directories and directory trees. Their content is not read.
  - Lets a Redis whose last save failed save again, without a restart. Restarts a RabbitMQ that reports a
    crashed queue, virtual host or management API afterwards.
  - When the files of a ledger show signs of an intrusion, or one of its servers runs as root, the module
    changes nothing in that ledger and fails.
options:
  backend_password:
    description: Password of Redis' user C(default). Without it the module does not check where Redis writes.
    type: str
    default: ""
    no_log: true
  broker:
    description: An account of RabbitMQ's management API. Without it the module restarts no broker.
    type: dict
    suboptions:
      username: {description: Name of the account., type: str, required: true}
      password: {description: Its password., type: str, required: true, no_log: true}
attributes:
  check_mode:
    description: Returns what would be corrected.
    support: full
  diff_mode:
    description: Shows owners and modes before and after.
    support: full
"""

RETURN = r"""
restored:
  description: What was corrected, as C({name, before, after}).
  type: list
  elements: dict
  returned: always
missing:
  description: Sentences on files and packages that are gone; no service should start without them.
  type: list
  elements: str
  returned: success
faults:
  description: The reasons why something was not corrected, as C({message, hint}).
  type: list
  elements: dict
  returned: failure
"""

import socket
from functools import partial

from ..module_utils.arguments.ownership import ARGUMENTS
from ..module_utils.messages.errors import HintedError
from ..module_utils.messages.phrases import some
from ..module_utils.module import ansible_module
from ..module_utils.records.changes import Changes
from ..module_utils.records.ledger import load_all
from ..module_utils.repair.ownership import OwnershipRepair
from ..module_utils.services import request, restarts, supervisor


def _restart_failed(ownership: OwnershipRepair, login: restarts.Login | None) -> list[str]:
    """Restart a broker that has stopped working; returns the sentences on missing files.

    No service must start without its files, so with such a loss it raises HintedError if one does not work.
    """
    failed = {
        entry["name"]: why
        for ledger in ownership.ledgers
        for entry in ledger.entries
        if entry["kind"] == "service"
        and (why := restarts.failure(supervisor.service_of_entry(entry), ledger, login))
    }
    recorded, losses = supervisor.recorded(), [] if ownership.changes.check else ownership.losses()
    if losses and (failed or not all(one["running"] for one in supervisor.states(list(recorded)).values())):
        message = f"host {socket.gethostname()} has the right owners and modes, but {some(losses)}"
        raise HintedError(message, "./inv up")
    for name, why in failed.items():
        ownership.changes.make(name, f"{why}\n", "restarted\n", partial(request.by_name, [name], "restarted"))
    return losses


def main() -> None:
    result: dict[str, object] = {}
    with ansible_module(ARGUMENTS, result) as module:
        changes, password = Changes(check=module.check_mode), module.params["backend_password"]
        try:
            ownership = OwnershipRepair(load_all(), changes=changes, password=password)
            faults = ownership.restore()
            if not faults:
                result["missing"] = _restart_failed(ownership, module.params["broker"])
        finally:
            restored = [
                {
                    "name": diff["after_header"],
                    "before": diff["before"].strip(),
                    "after": diff["after"].strip(),
                }
                for diff in changes.diff
            ]
            result |= {"changed": bool(restored), "restored": restored, "diff": changes.diff}
        for fault in faults:
            fault["message"] = f"host {socket.gethostname()}: {fault['message']}"
        if faults:
            raise HintedError(faults[0]["message"], faults[0]["hint"], faults=faults)
        module.exit_json(**result)


if __name__ == "__main__":
    main()
