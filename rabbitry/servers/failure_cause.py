"""Turns a client's exception, or a missing answer, into one sentence with the service and the cause."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import WRITTEN

from rabbitry.servers import redis_queues
from rabbitry.servers.check_result import Alarm, Broken, Unreachable
from rabbitry.servers.clients import Clients
from rabbitry.servers.http import Refused
from rabbitry.servers.wait import DeadlinePassed
from rabbitry.stack.model import Stack

RABBITMQ = "rabbitmq-server"
BACKEND = "redis-server"
# Errors when the connection closes at once, as with an SSH tunnel to a broker that does not run.
CLOSED_AT_ONCE = {"pika.StreamLostError", "pika.IncompatibleProtocolError", "builtins.ConnectionResetError"}


def explain(error: BaseException, stack: Stack) -> Broken:
    """Convert any exception of a client library to a Broken error that names the cause and, if known, the
    service. The error is returned, not raised.
    """
    for link in _chain(error):
        broken = link if isinstance(link, Broken) else _known_error(link, stack)
        if broken is not None:
            if broken.service in stack.managed and not broken.own_hint:
                broken.own_hint = "./inv up   # says what the server's administrator must do"
            return broken
    lines = str(error).strip().splitlines()
    return Broken(lines[0] if lines else type(error).__name__)


def _chain(error: BaseException) -> Iterator[BaseException]:
    """The error and all errors that it wraps: in its arguments, in an attribute or as its cause."""
    pending, seen = [error], set()
    while pending:
        link = pending.pop(0)
        if id(link) in seen:
            continue
        seen.add(id(link))
        yield link
        inner = [*link.args, getattr(link, "exception", None), link.__cause__, link.__context__]
        pending += [each for each in inner if isinstance(each, BaseException)]


def _known_error(error: BaseException, stack: Stack) -> Broken | None:
    """The cause of an error by its class and its text; None for an unknown error."""
    kinds = {f"{kind.__module__.split('.')[0]}.{kind.__name__}" for kind in type(error).__mro__}
    broker, backend = stack.where(stack.broker_endpoint), stack.where(stack.endpoints.redis)
    user, vhost = stack.app.account.username, stack.app.vhost
    text = " ".join(str(error).split())
    if not re.search(r"[A-Z]+_[A-Z_]+", text):
        # An error of a worker comes back from the result backend with its text among the arguments.
        text = " ".join([text, *(each for each in error.args if isinstance(each, str))])
    if isinstance(error, Refused):
        return Broken(str(error), service=RABBITMQ, hint="./inv up")
    if "ACCESS_REFUSED" in text:
        if "Login was refused" in text or "pika.ProbableAuthenticationError" in kinds:
            return Broken(
                f"{RABBITMQ} refuses the password of user `{user}`", service=RABBITMQ, hint="./inv up"
            )
        return Broken(f"{RABBITMQ} says: {_said(text, 'ACCESS_REFUSED')}", service=RABBITMQ, hint="./inv up")
    if "pika.ProbableAccessDeniedError" in kinds or "NOT_ALLOWED" in text:
        return Broken(
            f"{RABBITMQ} denies user `{user}` the vhost `{vhost}`", service=RABBITMQ, hint="./inv up"
        )
    if "NOT_FOUND" in text:
        return Broken(f"{RABBITMQ} has {_said(text, 'NOT_FOUND')}", service=RABBITMQ, hint="./inv up")
    if "PRECONDITION_FAILED" in text:
        said = _said(text, "PRECONDITION_FAILED")
        return Broken(f"{RABBITMQ} has settings that differ from the inventory: {said}", service=RABBITMQ)
    if "NO_ROUTE" in text or "pika.UnroutableError" in kinds:
        return Broken(f"{RABBITMQ} cannot route a message to any queue", service=RABBITMQ, hint="./inv up")
    if "pika.ConnectionBlockedTimeout" in kinds:
        return Alarm(f"{RABBITMQ} blocks publishers: an alarm is on", service=RABBITMQ, hint="./inv status")
    if "redis.AuthenticationError" in kinds or ("redis.ResponseError" in kinds and "WRONGPASS" in text):
        return Broken(f"{BACKEND} refuses the password", service=BACKEND, hint="./inv up")
    if "redis.ResponseError" in kinds:
        return Broken(f"{BACKEND} says: {text.partition('. ')[0]}", service=BACKEND)
    if "redis.ConnectionError" in kinds or "redis.TimeoutError" in kinds:
        return unreachable(BACKEND, backend, refused="redis.TimeoutError" not in kinds)
    if isinstance(error, ConnectionRefusedError):
        return unreachable(stack.broker.service, broker, refused=True)
    if kinds & {"pika.AMQPConnectorStackTimeout", "pika.AMQPConnectorSocketConnectError"}:
        return (
            None if isinstance(getattr(error, "exception", None), OSError) else unreachable(RABBITMQ, broker)
        )
    if kinds & CLOSED_AT_ONCE or "Server unexpectedly closed connection" in text:
        return Unreachable(f"{RABBITMQ} closes the connection at {broker}", address=broker, service=RABBITMQ)
    if isinstance(error, DeadlinePassed):
        return Unreachable(str(error), address=broker, service=stack.broker.service)
    if isinstance(error, TimeoutError):
        return unreachable(stack.broker.service, broker)
    return None


def _said(text: str, code: str) -> str:
    """The broker's text after its error code, without the text that the client library adds."""
    match = re.search(rf"{code}(?: - )?([^\"]*)", text)
    return match[1].replace("\\", "").strip() if match else text


def unreachable(service: str, address: str, refused: bool = False) -> Unreachable:
    """The error for a service that refuses connections at an address, or does not answer there."""
    reaction = "refuses connections" if refused else "does not answer"
    return Unreachable(f"{service} {reaction} at {address}", address=address, service=service)


@contextlib.contextmanager
def blaming(service: str, address: str) -> Iterator[None]:
    """Turn the error of an HTTP connection into one that names the service."""
    try:
        yield
    except ConnectionRefusedError as error:
        raise unreachable(service, address, refused=True) from error
    except OSError as error:
        raise unreachable(service, address) from error


def services_of(stack: Stack, queue: str) -> list[str]:
    """The services of the workers that must consume from a queue, as the inventory declares them."""
    return [worker.service for worker in stack.app.workers if queue in worker.queues]


def count(clients: Clients, queue: str) -> tuple[int, int]:
    """Return a queue's numbers of consumers and of waiting messages; raises Broken when it is missing.

    Redis does not know which queue a worker waits for, so that all workers of the application count.
    """
    try:
        if not clients.stack.has_amqp:
            consumers = redis_queues.consumers(clients.queues(), clients.stack.app.broker_db)
            if consumers is None:
                consumers = len(services_of(clients.stack, queue))
            return consumers, redis_queues.length(clients, queue)
        connection = clients.amqp()
        try:
            declared = connection.channel().queue_declare(queue, passive=True).method
            return declared.consumer_count, declared.message_count
        finally:
            if connection.is_open:
                connection.close()
    except Exception as error:
        raise explain(error, clients.stack) from error


def check_servers(clients: Clients) -> None:
    """Raise the client's error unless the broker takes tasks and Redis takes results."""
    with contextlib.suppress(OSError, Refused):
        clients.check_alarms()
    # Redis answers a ping even if it cannot write for lack of memory or disk, so write a key.
    clients.redis().setex(WRITTEN, 1, "")


def no_answer(clients: Clients, queue: str, waited: float, missing: list[str] | None = None) -> Broken:
    """Find out why a task on `queue` has no result after `waited` seconds; returns the Broken error to raise.

    `missing` are the workers' services that have not answered, if others have.
    """
    try:
        check_servers(clients)
        consumers, ready = count(clients, queue)
    except Exception as error:
        return explain(error, clients.stack)
    declared = services_of(clients.stack, queue)
    blamed = missing or declared
    name, service = " and ".join(blamed), blamed[0] if blamed else ""
    if consumers == 0 or (missing and consumers < len(declared)):
        verb = "does" if len(blamed) == 1 else "do"
        return Broken(f"{name} {verb} not consume from queue {queue}", service=service)
    verb = "consumes" if len(blamed) == 1 else "consume"
    waiting = f" ({ready} messages wait)" if ready else ""
    return Broken(
        f"{name} {verb} from queue {queue} but gave no answer within {waited:.0f} s{waiting}", service=service
    )
