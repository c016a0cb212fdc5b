"""Logs in at a project's address as the project would, and counts the tasks that wait there."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import amqp
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import client as redis
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import WRITTEN

from rabbitry.dev_shared.own_broker import AMQP, Address
from rabbitry.stack.model import Client


@dataclass(frozen=True)
class Answer:
    """A server's answer to a login. `refusal` is its reason for refusing, and "" if it lets the login in."""

    refusal: str = ""


def log_in(address: Address) -> Answer | None:
    """Try the address's login, with its virtual host or database; None if no server answers."""
    try:
        _opened(address).close()
    except (amqp.AmqpError, redis.Refused) as error:
        answer = error.answer if isinstance(error, redis.Refused) else ""
        return Answer(" ".join((answer or str(error)).split()).strip("`"))
    except (OSError, redis.NotReady):
        return None
    return Answer()


def waiting(address: Address, queues: Sequence[str], client: Client) -> int | None:
    """Count the tasks that wait in these queues of a broker; None if the login may not see that."""
    with suppress(amqp.AmqpError, OSError, redis.Refused, redis.NotReady), _opened(address) as server:
        if isinstance(server, amqp.Connection):
            return sum((server.count(queue) or (0, 0))[0] for queue in queues)
        return sum(int(str(server.call("LLEN", key))) for queue in queues for key in client.lists(queue))
    return None


def takes_records(address: Address) -> bool:
    """Whether the login at a Redis may write Rabbitry's keys; the key of this trial lasts a second."""
    with suppress(redis.Refused, redis.NotReady), _redis(address) as server:
        server.call("SET", WRITTEN, "", "EX", "1")
        return True
    return False


def _opened(address: Address) -> amqp.Connection | redis.Session:
    if address.kind == AMQP:
        return amqp.Connection(address.host, address.port, address.user, address.password, address.place)
    return _redis(address)


def _redis(address: Address) -> redis.Session:
    session = redis.Session(address.host, address.port, address.password, username=address.user)
    try:
        # A login that may use only the first database may lack the command.
        if address.place != "0":
            session.call("SELECT", address.place)
    except BaseException:
        session.close()
        raise
    return session
