#!/usr/bin/python
"""Module broker: queries and commands for a running RabbitMQ before and after its objects are declared."""

from __future__ import annotations

import json
import shlex
import socket
from pathlib import Path
from typing import Any

from ..module_utils.arguments.broker import ARGUMENTS
from ..module_utils.host.layout import SUDO
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.rabbitmq import definitions, feature_flags, grants, restore, safe_to_stop
from ..module_utils.rabbitmq.argument_spec import with_definitions
from ..module_utils.rabbitmq.broker import Broker, BrokerError, LoginRefused
from ..module_utils.rabbitmq.conversion import Conversion
from ..module_utils.rabbitmq.definitions import Change
from ..module_utils.rabbitmq.objects import Fields
from ..module_utils.rabbitmq.prune import Pruning
from ..module_utils.rabbitmq.renewal import Renewal
from ..module_utils.records.changes import removal
from ..module_utils.records.ledger import Entry, Ledger

DOCUMENTATION = r"""
module: broker
short_description: Plan or restore the objects of a RabbitMQ, enable its feature flags, or check it for a stop
description:
  - V(compared) changes nothing, and returns the changes that M(rabbitry.stack.definitions) would make. A
    change that the broker cannot make is an entry of the list too, and does not fail this module.
  - V(revoked) deletes the users and permissions that an earlier run declared and O(definitions) lacks, and
    closes their connections. Permissions that somebody else may have given to a declared user become notes.
  - V(restored) sends the users with their password hashes, virtual hosts, queues and other objects of
    O(export) that are neither declared nor on the broker. Those that this RabbitMQ refuses become notes.
  - V(features_enabled) enables all stable feature flags, since a RabbitMQ of a later series refuses the data
    of a node without them.
  - V(safe_to_stop) changes nothing. It fails with all reasons while a node of the cluster raises an alarm, is
    cut off from another node or is not running, and while queues would lose their quorum without this node.
    With O(drain) it also waits until the durable queues are empty.
options:
  state:
    description: What to do, as described above.
    type: str
    choices: [compared, revoked, restored, features_enabled, safe_to_stop]
    required: true
  url: {description: URL of the management API on this host., type: str, default: "http://127.0.0.1:15672"}
  username: {description: Declared administrator as whom the module logs in., type: str, required: true}
  definitions: {description: The declared objects with the user's password., type: dict, required: true}
  prune:
    description: Whether undeclared objects are to be deleted; V(restored) then restores nothing.
    type: bool
    default: false
  left_alone:
    description: Ledgers of applications on this host that are not declared, and keep their logins.
    type: list
    elements: str
    default: []
  rabbitmqctl: {description: Path of C(rabbitmqctl)., type: path, default: /usr/sbin/rabbitmqctl}
  ledgers:
    description: Directory of the ledgers; a broker in a container has another one than the host.
    type: path
    default: /var/lib/rabbitry/ledger
  export:
    description: For V(restored) the definitions of the earlier broker as JSON.
    type: str
    no_log: true
  timeout: {description: For V(restored) seconds until the API must answer., type: int, default: 60}
  quorum:
    description: Whether V(safe_to_stop) fails for queues that would lose their quorum without this node.
    type: bool
    default: true
  patience:
    description: Seconds that V(safe_to_stop) waits for its reasons to disappear, as while a node starts.
    type: int
    default: 0
  drain:
    description: Seconds until the durable queues must be empty; with V(-1) they are not checked.
    type: int
    default: -1
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
answers:
  description: Whether the broker answered; if not all objects are to be added.
  type: bool
  returned: with the state compared
plan:
  description: An entry for each object, with action (add, change, renew, remove, keep, leave, refuse), what,
    before, after, message and hint.
  type: list
  returned: with the state compared
notes: {description: A C(message) with a C(hint) each., type: list, returned: success}
faults: {description: The reasons not to stop the node., type: list, returned: failure}
"""

Params = dict[str, Any]
Result = dict[str, Any]


def compare(broker: Broker, params: Params, check: bool) -> Result:
    """Compare the declared objects with those that RabbitMQ has, and return whether it `answers` and the
    `plan` of changes. Raises BrokerError when the login is refused.
    """
    declared = params["definitions"]
    try:
        exported, answers = broker.read(0), True
    except LoginRefused:
        raise
    except BrokerError:
        exported, answers = {}, False
    recorded = Ledger("rabbitmq", Path(params["ledgers"])).find("definitions", "rabbitmq")
    _, revoked, undeclared = sort_undeclared(params, exported, recorded)
    pruning = Pruning(broker, undeclared if params["prune"] else (), exported, revoked)
    conversion = Conversion(broker, declared, recorded, exported)
    changes = conversion.without(definitions.compare(declared, exported))
    renewal = Renewal(broker, changes, recorded, exported)
    entries = definitions.plan(
        [*changes, *conversion.changes],
        pruning.changes,
        pruning.kept,
        [] if params["prune"] else [str(change) for change in undeclared],
        (params["url"], params["username"], str(exported.get("rabbitmq_version", ""))),
        [*renewal.changes, *conversion.changes],
        renewal.stay,
    )
    return {"changed": False, "answers": answers, "plan": entries}


def sort_undeclared(
    params: Params, exported: Fields, recorded: Entry | None
) -> tuple[list[Change], list[Change], list[Change]]:
    """Return (all access that is no longer declared, the part of it to delete, other undeclared objects)."""
    names, spared = definitions.names(params["definitions"]), grants.logins(params["left_alone"])
    former = grants.former(names, exported, recorded, params["username"])
    others = [change for change in definitions.surplus(names, exported) if change not in former]
    return former, grants.due(former, names, spared), others


def revoke(broker: Broker, params: Params, check: bool) -> Result:
    """Delete the users and permissions that are no longer declared."""
    try:
        exported = broker.read(0 if check else params["timeout"])
    except BrokerError:
        if check:
            return {"changed": False, "notes": []}
        raise
    ledger = Ledger("rabbitmq", Path(params["ledgers"]))
    former, revoked, others = sort_undeclared(params, exported, ledger.find("definitions", "rabbitmq"))
    if not check:
        Pruning(broker, (), exported, revoked).carry_out()
        ledger.amend("definitions", "rabbitmq", former=grants.as_names(former, revoked))
        ledger.save()
    notes = [
        about_broker(
            f"the {change} are not in the inventory; they stay, since somebody may have given them by hand",
            f"{SUDO}rabbitmqctl clear_permissions -p {shlex.join(change.identity)}   # or declare them",
        )
        for change in others
        if change.kind == "permissions" and not params["prune"]
    ]
    remarks = removal("rabbitmq", [str(change) for change in revoked], check)
    return {"changed": bool(revoked), "notes": notes, "remarks": remarks, "diff": definitions.diff(revoked)}


def restore_undeclared(broker: Broker, params: Params, check: bool) -> Result:
    """Recreate the RabbitMQ objects that are in the earlier export `params["export"]`, are not declared in
    the inventory, and are now missing from the broker. Returns the module's result.
    """
    actual = broker.read_after_start(params["timeout"])
    export = json.loads(params["export"])
    missing = {} if params["prune"] else restore.objects_to_restore(export, params["definitions"], actual)
    refusals = [] if check else restore.restore(broker.load, missing)
    hint = "ls .state/*/backup   # the export still has this object"
    notes = [about_broker(text, hint) for text in refusals]
    names = restore.names(missing)
    diff = {"before": "", "after": "".join(f"{name}\n" for name in names)}
    return {"changed": bool(names), "notes": notes, "diff": diff}


def enable_features(broker: Broker, params: Params, check: bool) -> Result:
    """Enable the stable feature flags."""
    try:
        broker.read(0)
    except BrokerError:
        if check:
            return {"changed": False, "notes": []}
        raise
    enabled = feature_flags.enable(broker, check)
    after = "".join(f"feature flag {flag}: enabled\n" for flag in enabled)
    diff = {"before": after.replace(": enabled", ": disabled"), "after": after}
    return {"changed": bool(enabled), "notes": [], "diff": diff}


def refuse_unsafe_stop(broker: Broker, params: Params, check: bool) -> Result:
    """Check that this RabbitMQ node can be stopped safely; if not, raise HintedError with all reasons."""
    broker.read(0)
    reasons = safe_to_stop.obstacles_after(broker, stops=params["quorum"], seconds=params["patience"])
    if not reasons and params["drain"] >= 0:
        messages = safe_to_stop.wait_until_empty(broker, 0 if check else params["drain"])
        reasons = safe_to_stop.faults_for_messages(messages)
    if faults := [{**reason, **about_broker(reason["message"], reason["hint"])} for reason in reasons]:
        raise HintedError(faults[0]["message"], faults[0]["hint"], faults=faults)
    return {"changed": False}


def about_broker(text: str, hint: str) -> dict[str, str]:
    return {"message": f"RabbitMQ on {socket.gethostname()}: {text}", "hint": hint}


STATES = {
    "compared": compare,
    "revoked": revoke,
    "restored": restore_undeclared,
    "features_enabled": enable_features,
    "safe_to_stop": refuse_unsafe_stop,
}


def main() -> None:
    with ansible_module(with_definitions(ARGUMENTS), names_host=True) as module:
        broker = Broker.of(module.params, module.run_command)
        module.exit_json(**STATES[module.params["state"]](broker, module.params, module.check_mode))


if __name__ == "__main__":
    main()
