#!/usr/bin/python
"""Module definitions: makes RabbitMQ's users, vhosts, queues and other objects match the declared ones."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.arguments.definitions import ARGUMENTS
from ..module_utils.messages.errors import Fault
from ..module_utils.messages.phrases import some
from ..module_utils.module import ansible_module
from ..module_utils.placement.earlier import Earlier
from ..module_utils.rabbitmq import definitions, grants
from ..module_utils.rabbitmq.argument_spec import with_definitions
from ..module_utils.rabbitmq.broker import Broker, BrokerError, Invalid, LoginRefused
from ..module_utils.rabbitmq.conversion import Conversion
from ..module_utils.rabbitmq.definitions import surplus
from ..module_utils.rabbitmq.objects import Fields, document
from ..module_utils.rabbitmq.plugins import Plugins, added_plugins
from ..module_utils.rabbitmq.prune import Pruning, unlisted
from ..module_utils.rabbitmq.renewal import Renewal
from ..module_utils.rabbitmq.without_login import BrokerWithoutLogin, needs_administrator
from ..module_utils.records.ledger import Ledger

DOCUMENTATION = r"""
module: definitions
short_description: Declare users, vhosts, queues and other objects of a RabbitMQ broker
description:
  - Compares the declared users, virtual hosts, permissions, exchanges, queues, bindings and policies with
    those of a running broker in one call, and sends only the differences.
  - Undeclared objects are reported and kept; other people's users, and objects that the last run declared,
    with a warning. Only an undeclared C(guest) is deleted.
  - The connections of a user who loses a right are closed.
  - With O(prune) undeclared objects are deleted. Those that hold messages or are in use are kept, with a
    warning.
  - A queue that an earlier run declared with other arguments is replaced if it is empty and only Celery
    workers consume it. Messages that are sent to it meanwhile are kept.
  - A classic queue that is now declared as a quorum queue is replaced with its messages. The clients of its
    virtual host are disconnected for some seconds.
  - When any other queue or exchange has other arguments than declared, the module names it and fails before
    it sends anything. The same holds for a virtual host with another default queue type, which RabbitMQ 3.10
    sets only at creation.
options:
  owner: {description: Name of the ledger that records the declared objects., type: str, required: true}
  url: {description: URL of the management API on this host., type: str, default: "http://127.0.0.1:15672"}
  amqp_port:
    description: Port of AMQP on the host of O(url), by which messages are moved; with TLS if that has TLS.
    type: int
    default: 5672
  username:
    description: Declared administrator as whom the module logs in. If empty, the module uses O(rabbitmqctl)
      and needs O(document); it then refuses to prune or to replace a queue.
    type: str
    required: true
  definitions:
    description: The declared objects; any of the lists may be left out.
    type: dict
    required: true
  prune: {description: Whether to delete undeclared objects., type: bool, default: false}
  remove_unlisted:
    description: Whether to delete the users, permissions, policies and parameters that an earlier run
      declared and this one does not. Policies and parameters stay with a virtual host that is undeclared too.
    type: bool
    default: false
  left_alone:
    description: Ledgers of applications on this host that are not declared, and keep their logins.
    type: list
    elements: str
    default: []
  nodes:
    description: Without O(username), the nodes that must be in the cluster from the second run on.
    type: list
    elements: str
    default: []
  document:
    description: File on the host with the same definitions, which is imported when the login is refused.
    type: path
  rabbitmqctl:
    description: Path of C(rabbitmqctl), which imports O(document).
    type: path
    default: /usr/sbin/rabbitmqctl
  plugins:
    description: Plugins to enable, beside those in O(enabled_plugins); all others are disabled. Empty to
      leave the plugins as they are.
    type: list
    elements: str
    default: []
  enabled_plugins:
    description: File in which RabbitMQ lists the enabled plugins.
    type: path
    default: /etc/rabbitmq/enabled_plugins
  ledgers:
    description: Directory of the ledgers; a broker in a container has another one than the host.
    type: path
    default: /var/lib/rabbitry/ledger
  timeout: {description: Seconds until the management API must answer., type: int, default: 60}
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
undeclared: {description: Undeclared objects of the broker., type: list, elements: str, returned: always}
remarks: {description: Access that a later step deletes., type: list, elements: str, returned: success}
has_undeclared_access: {description: Whether a user or right is undeclared., type: bool, returned: success}
kept:
  description: Undeclared objects that O(prune) did not delete, with the reason.
  type: list
  elements: str
  returned: success
unlisted:
  description: Objects that the last run declared and that stay, except users and permissions. With
    O(remove_unlisted) also other undeclared objects that no client has made.
  type: list
  elements: str
  returned: success
notes:
  description: Warnings about RV(unlisted) and about plugins that were enabled by hand, each a C(message) and
    a C(hint).
  type: list
  returned: success
"""

# Seconds to wait for the management API before its plugin is assumed to be disabled.
PATIENCE = 20
# They hold no data and no client makes them.
RULES = ("policies", "parameters")


def run(module: AnsibleModule) -> dict[str, Any]:
    """Make RabbitMQ's plugins, users, queues and other objects match the declared ones, and return the
    module's result. Raises BrokerError.
    """
    params, declared = module.params, module.params["definitions"]
    broker = broker_of(module)
    plugins = Plugins(broker, params["plugins"], params["enabled_plugins"])
    ledger = Ledger(params["owner"], Path(params["ledgers"]))
    recorded = ledger.find("plugins", "rabbitmq")
    if module.check_mode:
        return predict(module, broker, declared, plugins, ledger)
    exported, other_changes = read(broker, params, plugins)
    if isinstance(broker, BrokerWithoutLogin):
        # The node has started with the file of plugins, and only logs a plugin that it lacks.
        other_changes += ["plugins"] if plugins.declared and plugins.set()[0] else []
    elif plugins.declared:
        plugin_changes, running = plugins.converge(recorded)
        ledger.record("plugins", "rabbitmq", url=params["url"], declared=plugins.declared, running=running)
        other_changes += plugin_changes
    changes, renewal, conversion = refuse(broker, params, ledger, exported)
    if conversion.has_work:
        # First, since pruning would take the temporary queues of an interrupted run for undeclared ones.
        conversion.carry_out(params["amqp_port"], [change for change in changes if not change.is_conflict])
        exported = broker.read(params["timeout"])
        other_changes += [] if changes else ["messages of converted queues"]
    pruning, staying = deletions(broker, module, ledger, exported)
    pruning.carry_out()
    if renewal.changes:
        renewal.carry_out(document(declared))
    if changes or renewal.has_messages_aside:
        broker.send(declared, definitions.compare(declared, exported))
        renewal.end()
        exported = broker.read(params["timeout"])
        remaining = definitions.compare(declared, exported)
        if remaining:
            version, first = exported.get("rabbitmq_version", ""), remaining[0]
            message = f"RabbitMQ {version} accepted the definitions, but did not change the {first}"
            raise BrokerError(f"{message}: it has {first.before} instead of {first.after}")
    result = outcome(module, ledger, exported, changes, other_changes, pruning)
    record(module, ledger, exported, pruning.changes)
    return {**result, "unlisted": staying}


def broker_of(module: AnsibleModule) -> Broker:
    """The broker, reached as the declared administrator or, without one, by rabbitmqctl."""
    params = module.params
    if params["username"] or not params["document"]:
        return Broker.of(params, module.run_command)
    return BrokerWithoutLogin(
        params["url"], module.run_command, params["rabbitmqctl"], params["definitions"], params["document"]
    )


def deletions(
    broker: Broker, module: AnsibleModule, ledger: Ledger, exported: Fields
) -> tuple[Pruning, list[str]]:
    """Decide which undeclared objects are deleted, and describe those that stay although no client makes
    them. Raises BrokerError.
    """
    params = module.params
    names, spared = definitions.names(params["definitions"]), grants.logins(params["left_alone"])
    spare = grants.due(surplus(names, exported), names, spared)
    if params["prune"] and spare and not params["username"]:
        raise needs_administrator(f"`rabbitmq_prune` for the {spare[0]}")
    if params["prune"]:
        return Pruning(broker, spare, exported), []
    known = ledger.find("definitions", "rabbitmq")
    former = [change for change in unlisted(spare, known) if change.kind not in grants.ACCESS]
    if not params["remove_unlisted"]:
        return Pruning(broker, (), exported), [str(change) for change in former]
    rules = [change for change in former if change.kind in RULES]
    rules += grants.due(former_grants(module, ledger, exported), names, spared)
    named = (*RULES, "permissions", "topic_permissions", "vhosts")
    staying = [change for change in spare if change.kind in named or change in former]
    return Pruning(broker, (), exported, rules), [str(change) for change in staying if change not in rules]


def former_grants(module: AnsibleModule, ledger: Ledger, exported: Fields) -> list[definitions.Change]:
    """The users and permissions of earlier runs that the broker has, although they are no longer declared."""
    params = module.params
    names, known = definitions.names(params["definitions"]), ledger.find("definitions", "rabbitmq")
    return grants.former(names, exported, known, params["username"])


def predict(
    module: AnsibleModule, broker: Broker, declared: Fields, plugins: Plugins, ledger: Ledger
) -> dict[str, Any]:
    """Return the module's result for check mode: what a run would change in RabbitMQ. If the broker does not
    answer, as before its setup, all declared objects count as changes.
    """
    other_changes: list[str] = []
    try:
        exported = broker.read(0)
        recorded = ledger.find("plugins", "rabbitmq")
        if plugins.declared and module.params["username"]:
            other_changes = plugins.differences(plugins.running(), recorded)
    except LoginRefused:
        login = f"login of user `{broker.username}`"
        diff = {"before": f"{login}: refused\n", "after": f"{login}: as declared\n"}
        return {"changed": True, "undeclared": [], "diff": diff}
    except BrokerError:
        exported = {}
    changes, _, _ = refuse(broker, module.params, ledger, exported)
    pruning, staying = deletions(broker, module, ledger, exported)
    return {**outcome(module, ledger, exported, changes, other_changes, pruning), "unlisted": staying}


def refuse(
    broker: Broker, params: dict[str, Any], ledger: Ledger, exported: Fields
) -> tuple[list[definitions.Change], Renewal, Conversion]:
    """Return all changes that the declared objects need, with the Renewal and the Conversion of the queues
    that must be replaced for them. Raises BrokerError for any other conflict.
    """
    known = ledger.find("definitions", "rabbitmq")
    if isinstance(broker, BrokerWithoutLogin):
        if known and exported and len(params["nodes"]) > 1:
            broker.refuse_other_cluster(params["nodes"])
        known = None
    conversion = Conversion(broker, params["definitions"], known, exported)
    changes = conversion.without(definitions.compare(params["definitions"], exported))
    renewal = Renewal(broker, changes, known, exported)
    other_changes = [change for change in changes if change not in renewal.changes]
    broker.refuse_conflicts(other_changes, exported, renewal.stay)
    return [*changes, *conversion.changes], renewal, conversion


def read(broker: Broker, params: dict[str, Any], plugins: Plugins) -> tuple[Fields, list[str]]:
    """Read RabbitMQ's definitions, first repairing the login or enabling plugins if needed. Returns (the
    definitions, the repairs that were made).
    """
    seconds = (
        min(params["timeout"], PATIENCE) if plugins.declared and params["username"] else params["timeout"]
    )
    try:
        return broker.read_after_start(seconds), []
    except LoginRefused:
        # The administrator is new or has a new password, which rabbitmqctl can set without a login.
        if not params["document"]:
            raise
        broker.import_document(params["document"])
        return broker.read(params["timeout"]), [f"document `{params['document']}`"]
    except BrokerError:
        # The management plugin, which provides the API, may be disabled.
        if not (plugins.declared and params["username"]):
            raise
        plugin_changes = ["plugins"] if plugins.set()[0] else []
        return broker.read_after_start(params["timeout"]), plugin_changes


def outcome(
    module: AnsibleModule,
    ledger: Ledger,
    exported: Fields,
    changes: list[definitions.Change],
    other_changes: list[str],
    pruning: Pruning,
) -> dict[str, Any]:
    """Build the module's result, for check mode and real runs alike: the changes with their diff, and the
    objects that RabbitMQ has (`exported`) although they are not declared.
    """
    params, changes = module.params, pruning.changes + changes
    names, former = definitions.names(params["definitions"]), former_grants(module, ledger, exported)
    ours, spare = [*pruning.changes, *former], surplus(names, exported)
    due = grants.due(former, names, grants.logins(params["left_alone"]))
    later = some(str(change) for change in due if change not in changes)
    return {
        "remarks": [f"the inventory no longer has the {later}, so this run deletes that"] if later else [],
        "changed": bool(changes or other_changes),
        "undeclared": [str(change) for change in spare if change not in ours],
        "has_undeclared_access": any(change.kind in grants.ACCESS for change in (*spare, *ours)),
        "kept": pruning.kept,
        "diff": definitions.diff(changes, other_changes),
    }


def record(
    module: AnsibleModule, ledger: Ledger, exported: Fields, deleted: list[definitions.Change]
) -> None:
    """Record the declared objects, as the broker has them now, in the ledger. Access that is no longer
    declared stays in the ledger until it is `deleted`.
    """
    params = module.params
    names = definitions.names(params["definitions"])
    digest = definitions.digest(exported, names)
    former = grants.as_names(former_grants(module, ledger, exported), deleted)
    ledger.record("definitions", "rabbitmq", url=params["url"], digest=digest, names=names, former=former)
    ledger.save()


def notes(module: AnsibleModule, staying: list[str]) -> list[Fault]:
    """Return warnings about the undeclared objects `staying`, and plugins that were enabled by hand."""
    params = module.params
    # A stack turns `remove_unlisted` off, and has a variable of its own.
    prune = "`rabbitmq_prune`" if params["remove_unlisted"] else "`stack_prune: true`"
    hint = "./inv topology --plan   # lists all undeclared objects"
    # Another application can leave sixty objects behind; only a stack has the command that lists them.
    lists = staying if params["remove_unlisted"] or not staying else [some(staying)]
    found = [Fault(f"RabbitMQ has the undeclared {text}, which only {prune} deletes", hint) for text in lists]
    if params["plugins"] and not params["prune"]:
        found += [
            Fault(
                f"the plugin `{name}` was enabled by hand, and stays enabled", "add it to `rabbitmq_plugins`"
            )
            for name in added_plugins(params["enabled_plugins"], params["plugins"])
        ]
    return found


def main() -> None:
    with ansible_module(with_definitions(ARGUMENTS)) as module:
        earlier = Earlier.load(module.params["owner"], Path(module.params["ledgers"]))
        try:
            result = run(module)
        except Invalid:
            # RabbitMQ would load the file at its next start, and exit.
            earlier.restore(*earlier.saved.keys() & {module.params["document"]})
            raise
        if module.params["document"] in earlier.saved and not module.check_mode:
            earlier.forget()
        for user in (name for name in result["undeclared"] if name.startswith("user ")):
            module.warn(f"the {user} is not in the inventory, but can log in to RabbitMQ; it was not deleted")
        # Rabbitry's commands print the notes, and plain Ansible the warnings.
        found = notes(module, result.get("unlisted", []))
        result["notes"] = [note.as_dict() for note in found]
        for note in found:
            module.warn(note.message)
        for name_and_reason in result.get("kept", ()):
            module.warn(f"did not delete the undeclared {name_and_reason}")
        module.exit_json(**result)


if __name__ == "__main__":
    main()
