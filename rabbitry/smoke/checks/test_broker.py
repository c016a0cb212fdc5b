"""Checks of the broker."""

from __future__ import annotations

import uuid
from contextlib import closing

import pika
import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.cluster import (
    incomplete_queues,
    missing_nodes,
)
from pika.adapters.blocking_connection import BlockingChannel

from rabbitry.connections.connection import Connection
from rabbitry.servers import broker_effect
from rabbitry.servers.check_result import LEFT_OUT, Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import blaming
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke import durability
from rabbitry.stack.model import Stack


@pytest.mark.smoke_check(needs=("management",), shared=True)
def test_the_broker_raises_no_alarm(clients: Clients, stack: Stack) -> None:
    """The broker raises no alarm."""
    with blaming("rabbitmq-server", stack.where(stack.endpoints.management)):
        clients.check_alarms()


@pytest.mark.smoke_check(needs=("amqp", "publishing"))
def test_a_message_is_published_with_a_confirm_consumed_and_acknowledged(clients: Clients) -> None:
    """A message is published, confirmed, consumed and acknowledged."""
    with closing(clients.amqp()) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        name = f"rabbitry.smoke.{uuid.uuid4().hex}"
        channel.queue_declare(name, exclusive=True)
        # In confirm mode an unroutable or refused message raises.
        channel.basic_publish("", name, b"hello", pika.BasicProperties(delivery_mode=2), mandatory=True)
        method, _, body = next(channel.consume(name, inactivity_timeout=3))
        assert body == b"hello", "the message that was published did not come back"
        channel.basic_ack(method.delivery_tag)
        channel.cancel()
        left = channel.queue_declare(name, passive=True).method.message_count
        assert left == 0, f"{left} messages are left after the acknowledgement"


@pytest.mark.smoke_check(needs=("amqp", "publishing"))
def test_direct_fanout_and_topic_exchanges_route_what_they_must_and_nothing_else(clients: Clients) -> None:
    """Direct, fanout and topic exchanges route correctly."""
    with closing(clients.amqp()) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        wrong = [
            f"the {kind} exchange sends {key} to {got or 'no queue'} instead of {want or 'no queue'}"
            for kind, bindings, expected in (
                ("direct", {"a": "red", "b": "blue"}, {"red": "a", "blue": "b", "green": ""}),
                ("fanout", {"a": "red", "b": "blue"}, {"red": "ab", "green": "ab"}),
                (
                    "topic",
                    {"a": "*.red.*", "b": "shop.#"},
                    {"x.red.y": "a", "shop.red.big": "ab", "shop": "b", "red": "", "x.red": ""},
                ),
            )
            for key, got, want in _route(channel, kind, bindings, expected)
            if got != want
        ]
        assert not wrong, wrong[0]


def _route(
    channel: BlockingChannel, kind: str, bindings: dict[str, str], expected: dict[str, str]
) -> list[tuple[str, str, str]]:
    """Publish a message with each routing key of `expected`.

    Queues are named by letters. Returns (key, letters of the queues that got the message, expected letters).
    """
    exchange = f"rabbitry.smoke.{uuid.uuid4().hex}"
    channel.exchange_declare(exchange, kind, auto_delete=True)
    queues = {letter: channel.queue_declare("", exclusive=True).method.queue for letter in bindings}
    for letter, key in bindings.items():
        channel.queue_bind(queues[letter], exchange, key)
    for key in expected:
        channel.basic_publish(exchange, key, key.encode())
    arrived: dict[str, str] = dict.fromkeys(expected, "")
    for letter, queue in queues.items():
        while (message := channel.basic_get(queue, auto_ack=True))[0] is not None:
            arrived[message[2].decode()] += letter
        channel.queue_delete(queue)
    return [(key, arrived[key], want) for key, want in expected.items()]


@pytest.mark.smoke_check(needs=("management",))
def test_bindings_lead_each_task_to_one_queue(clients: Clients, stack: Stack) -> None:
    """Bindings lead each task to one queue."""
    with blaming("rabbitmq-server", stack.where(stack.endpoints.management)):
        objects = broker_effect.read(clients)
    if faults := broker_effect.route_faults(stack, objects):
        raise Broken(faults[0].message, service="rabbitmq-server", hint=faults[0].hint)


@pytest.mark.smoke_check(needs=("management",))
def test_the_policy_of_each_queue_keeps_dead_letters(clients: Clients, stack: Stack) -> None:
    """The policy of each queue keeps dead letters."""
    with blaming("rabbitmq-server", stack.where(stack.endpoints.management)):
        objects = broker_effect.read(clients)
    if faults := broker_effect.policy_faults(stack, objects):
        raise Broken(faults[0].message, service="rabbitmq-server", hint=faults[0].hint)


@pytest.mark.smoke_check(needs=("amqp",), own="rabbitmq-server")
def test_a_wrong_password_and_the_guest_account_are_refused(clients: Clients, stack: Stack) -> None:
    """A wrong password and the guest account are refused."""
    user = stack.app.account.username
    for name, password in ((user, uuid.uuid4().hex), ("guest", "guest")):
        if name == "guest" and stack.default_logins and stack.app.vhost == "/":
            continue
        try:
            clients.amqp(name, password).close()
        except pika.exceptions.ProbableAuthenticationError:
            continue
        except pika.exceptions.ProbableAccessDeniedError:
            # The login works, and has no access to the application's virtual host.
            if name == "guest" and stack.default_logins:
                continue
        raise Broken(
            f"rabbitmq-server accepts user `{name}` with password `{password}`", service="rabbitmq-server"
        )


@pytest.mark.smoke_check(needs=("management",), shared=True)
def test_the_monitoring_user_reads_the_management_api(clients: Clients, stack: Stack) -> None:
    """The monitoring user can read the management API."""
    with blaming("rabbitmq-server", stack.where(stack.endpoints.management)):
        overview = clients.management("overview")
    version = overview.get("rabbitmq_version") or overview.get("lavinmq_version")
    assert version, "the management API does not name the broker's version"
    assert until(lambda: clients.management("nodes"), Deadline(2)), "the management API lists no node"


@pytest.mark.smoke_check(needs=("management",), shared=True, own="rabbitmq-server")
def test_every_node_runs_and_every_queue_has_its_members_and_a_leader(clients: Clients, stack: Stack) -> None:
    """Every node runs, and every queue has its members and a leader.

    This is checked for a single broker too, because a queue without a leader accepts no messages.
    """
    with blaming("rabbitmq-server", stack.where(stack.endpoints.management)):
        nodes = clients.management("nodes")
        queues = clients.management("queues?columns=name,vhost,type,members,online,leader")
    if wrong := [
        *missing_nodes(stack, nodes),
        *incomplete_queues(queues, [one.node for one in stack.brokers]),
    ]:
        raise Broken(wrong[0], service="rabbitmq-server", hint="./inv doctor")


@pytest.mark.smoke_check(needs=("broker",))
def test_waiting_tasks_survive_a_power_cut(
    clients: Clients, stack: Stack, connections: list[Connection]
) -> None:
    """Waiting tasks survive a power cut."""
    if reason := durability.check(clients, stack, connections):
        pytest.skip(f"{LEFT_OUT}: {reason}")
