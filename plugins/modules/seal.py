#!/usr/bin/python
# Copyright: the Rabbitry contributors. MIT licence (see LICENSE).
"""Record on a host that a run has completed there, and remove that record when the next run begins."""

from __future__ import annotations

DOCUMENTATION = r"""
module: seal
short_description: Record on a host that a run has begun or completed there
author: The Rabbitry contributors
description:
  - A host gets a seal when a run of all roles has completed there. The seal is a file with the digest of the
    run's inputs. A later run with the same digest only needs to verify the host.
  - Removing the seal does not count as a change. Sealing counts as a change when the digest differs from the
    last one.
options:
  state:
    description:
      - V(absent) removes the seal when a run of all roles begins, and V(present) writes a new one when it has
        completed. In between, the host has a record of the run.
      - V(busy) records that another command begins to change the host, such as a deployment. V(free) removes
        that record afterwards, whether the command succeeded or not.
      - V(renewed) says that the run is still in progress. A record with a C(lease) in O(run) counts for so
        many seconds after that.
      - V(absent) and V(busy) fail while a run from another checkout is in progress on the host, and while
        the host is in maintenance.
    type: str
    choices: [present, absent, busy, renewed, free]
    default: present
  env:
    description: Name of the environment that the host belongs to from now on; required for V(present).
    type: str
    default: ""
  project:
    description: The project that the environment belongs to, C(stack_project); set by the action plugin.
    type: str
    default: ""
  digest:
    description: Digest of the run's inputs; required for V(present).
    type: str
    default: ""
  verb:
    description: Name of the command that begins.
    type: str
    default: up
  frees:
    description: Whether V(present) also does what V(free) does.
    type: bool
    default: false
  run:
    description: User, machine and checkout that started the run; set by the action plugin.
    type: dict
    default: {}
  passwords:
    description: Generated passwords of the stack, which the host keeps in a file for root; set by the action
      plugin.
    type: dict
    no_log: true
  directory:
    description: The environment's state directory if the host is the controller; set by the action plugin.
    type: str
    default: ""
  force:
    description: Whether to begin although another run is in progress; set by the action plugin.
    type: bool
    default: false
attributes:
  check_mode:
    description: Does not change the seal.
    support: full
  diff_mode:
    description: Shows the digests.
    support: full
"""

RETURN = r"""
digest:
  description: Digest of the former seal, even if it was removed already; empty when there was none.
  type: str
  returned: success
"""

from typing import Any

from ..module_utils.arguments.seal import ARGUMENTS
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.placement.earlier import Earlier
from ..module_utils.records import current_run, passwords, seal
from ..module_utils.services import out_of_service

# The commands that start no service.
ENDING = ("down", "destroy")


def record(params: dict[str, Any]) -> None:
    """Record on the host that a run begins, goes on or has ended. Raises HintedError with `busy` while
    another run is in progress.
    """
    who = {"verb": params["verb"], **params["run"]}
    if params["state"] in ("absent", "busy"):
        if params["verb"] not in ENDING:
            out_of_service.read().refuse()
        try:
            current_run.begin(who, whole=params["state"] == "absent", force=params["force"])
        except current_run.Busy as busy:
            raise HintedError(str(busy), busy=busy.run) from busy
    elif params["state"] == "renewed":
        current_run.renew(who)
    elif params["state"] == "free":
        current_run.leave(who)
    else:
        for earlier in Earlier.all():
            earlier.forget()
        seal.flush_host()
        seal.seal(params["env"], params["digest"])
        current_run.done(who)
        if params["frees"]:
            current_run.leave(who)
    if params["env"] and params["state"] in ("absent", "present"):
        seal.claim(params["env"], state=params["directory"], project=params["project"])
    if params["passwords"]:
        passwords.put(params["passwords"])


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        params = module.params
        if params["state"] == "present" and not (params["env"] and params["digest"]):
            raise HintedError("`env` or `digest` is empty, and both are needed to seal this host")
        before, now = seal.last(), {"env": params["env"], "digest": params["digest"]}
        changed = params["state"] == "present" and before != now
        if not module.check_mode:
            record(params)
        old = before.get("digest", "")
        result = {"changed": changed, "digest": old}
        if changed:
            result["diff"] = {"before": f"{old}\n" if old else "", "after": f"{params['digest']}\n"}
        module.exit_json(**result)


if __name__ == "__main__":
    main()
