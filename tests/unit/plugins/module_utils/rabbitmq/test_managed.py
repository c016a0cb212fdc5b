"""Objects that are declared at a managed broker, as far as the accounts may."""

from __future__ import annotations

from typing import Any

from amqp.serialization import loads
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import amqp
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.amqp import AmqpError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.managed import (
    Outcome,
    declare,
    set_policies,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import ManagementError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import identity

COMMON = {"vhost": "shop", "durable": True, "auto_delete": False, "arguments": {}}
EXCHANGE = {**COMMON, "name": "tasks", "type": "topic", "internal": False}
QUEUES = [{**COMMON, "name": name} for name in ("default", "math")]
BINDING = {"vhost": "shop", "source": "tasks", "destination": "math", "destination_type": "queue"}
LOOSE = {**BINDING, "routing_key": "#.math", "arguments": {}}
WANTED: dict[str, Any] = {"exchanges": [EXCHANGE], "queues": QUEUES, "bindings": [BINDING]}


class Broker:
    """Has what `exists`, refuses to configure what it `guards`, and has `other` objects of the same name."""

    def __init__(self, exists: str = "", guards: str = "", other: str = "") -> None:
        self.exists, self.guards, self.other = exists.split(), guards.split(), other
        self.declared: list[str] = []

    def has_exchange(self, name: str) -> bool:
        return name in self.exists

    def count(self, name: str) -> tuple[int, int] | None:
        return (0, 0) if name in self.exists else None

    def declare_exchange(self, entry: dict[str, Any]) -> None:
        name = entry["name"]
        if name in self.guards:
            raise AmqpError(403, f"ACCESS_REFUSED - configure access to '{name}' refused")
        if name == self.other:
            raise AmqpError(406, "PRECONDITION_FAILED - inequivalent arg 'x-queue-type'")
        self.declared.append(name)

    declare_queue = declare_exchange

    def bind(self, entry: dict[str, Any]) -> None:
        self.declared.append(f"{entry['source']}->{entry['destination']}")

    def unbind(self, entry):
        self.declared.append(f"not {entry['routing_key']}")


def outcome_of(broker: Any, check: bool = False) -> Outcome:
    outcome = Outcome()
    declare(broker, WANTED, outcome, check)
    return outcome


def test_only_what_is_missing_counts_as_a_change() -> None:
    broker = Broker(exists="tasks default")
    assert outcome_of(broker).added == ["queue `math` on vhost `shop`"]
    assert broker.declared == ["tasks", "default", "math", "tasks->math"]
    looked_at = Broker(exists="tasks default")
    assert outcome_of(looked_at, check=True).added == ["queue `math` on vhost `shop`"]
    assert "math" not in looked_at.declared


def test_an_object_that_may_not_be_declared_is_missing_only_when_it_is_not_there() -> None:
    outcome = outcome_of(Broker(exists="tasks default", guards="tasks default math"))
    assert outcome.missing == ["queue `math` on vhost `shop`"]
    assert outcome.may_not == {"queues": [QUEUES[1]]}


def test_an_object_with_other_properties_is_named() -> None:
    outcome = outcome_of(Broker(exists="tasks default math", other="math"))
    assert list(outcome.differs) == ["queue `math` on vhost `shop`"] and outcome.missing == []


class Api:
    """A management API that has no policies, and answers to writing with a `status`."""

    def __init__(self, status: int = 0) -> None:
        self.status, self.put = status, list[str]()

    def request(self, method: str, path: str, body: Any = None) -> Any:
        if method == "GET":
            raise ManagementError(404, "Not Found")
        if self.status:
            raise ManagementError(self.status, "Not policymaker")
        self.put.append(path)


def test_policies_take_an_api_whose_account_may_set_them() -> None:
    policy = {"vhost": "a/b", "name": "dead", "pattern": "^x$", "definition": {}, "apply-to": "queues"}
    api, outcome = Api(), Outcome()
    set_policies(api, [policy], outcome, check=False)  # type: ignore[arg-type]
    assert api.put == ["/api/policies/a%2Fb/dead"] and outcome.unseen == ""
    for without in (None, Api(401)):
        outcome = Outcome()
        set_policies(without, [policy], outcome, check=False)  # type: ignore[arg-type]
        assert outcome.unseen and outcome.may_not == {"policies": [policy]}


def test_other_clients_read_the_arguments() -> None:
    table = {"x-queue-type": "quorum", "x-message-ttl": 2**40, "x-single": True, "x-in": {"a": ["b"]}}
    assert loads("F", amqp._table(table), 0)[0] == [table]


def test_bindings_are_compared_where_the_api_lists_them_and_the_replaced_one_goes_last():
    wanted = {"exchanges": [], "queues": [], "bindings": [{**LOOSE, "routing_key": "*." * 28 + "math"}]}
    for check, bound in (
        (True, {identity("bindings", LOOSE)}),
        (False, {identity("bindings", LOOSE)}),
        (False, None),
    ):
        broker, outcome = Broker(), Outcome()
        declare(broker, wanted, outcome, check, bound)
        assert broker.declared == ([] if check else ["tasks->math", "not #.math"])
        assert len(outcome.added) == len(outcome.removed) == bool(bound)
