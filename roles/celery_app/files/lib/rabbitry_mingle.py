"""Asks the broker whether any worker listens for commands, so that mingle need not wait for answers."""

from __future__ import annotations

import logging
from typing import Any

from kombu import Producer

# A valid command, which each worker ignores.
FOR_NOBODY = {"method": "ping", "arguments": {}, "destination": ["rabbitry.nobody"]}

logger = logging.getLogger(__name__)


def is_alone(consumer: Any) -> bool:
    """Whether the broker says that no worker listens; False if it cannot tell.

    This worker begins to listen only after mingle.
    """
    mailbox, returned = consumer.app.control.mailbox, []
    driver = consumer.connection.transport.driver_type
    try:
        with consumer.connection.channel() as channel:
            exchange = mailbox.exchange(channel)
            if driver != "amqp":
                return driver == "redis" and not channel.get_table(exchange.name)
            producer = Producer(channel, exchange, on_return=lambda *_: returned.append(True))
            producer.publish(FOR_NOBODY, serializer=mailbox.serializer, headers={"clock": 0}, mandatory=True)
            # RabbitMQ returns a message that no queue takes before it answers the next request.
            exchange.declare()
    except Exception:
        logger.debug("The broker does not say whether other workers listen", exc_info=True)
        return False
    return bool(returned)


def skip_when_alone() -> None:
    """Let Celery's boot step `Mingle` end at once when no other worker listens."""
    from celery.worker.consumer import Mingle

    usual = Mingle.send_hello
    Mingle.send_hello = lambda self, consumer: {} if is_alone(consumer) else usual(self, consumer)
