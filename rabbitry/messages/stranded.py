"""Lets the workers return the tasks that a killed worker has left in a Redis broker, before their timeout."""

from __future__ import annotations

import time
from collections.abc import Collection

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import stranded
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import queues
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.queues import Taken

from rabbitry.messages import redis_session
from rabbitry.servers.clients import Clients


def chosen(clients: Clients, words: Collection[str]) -> list[Taken]:
    """Find the stranded tasks whose ID or queue is among `words`."""
    stack, app = clients.stack, clients.stack.app
    if stack.has_amqp or stack.has_records_in_files:
        return []
    with redis_session.opened(clients) as redis:
        found = stranded.find(redis, stack, app, (app.broker_db, app.client), time.time())
    return [one for one in found if one.id in words or one.queue in words]


def give_back(clients: Clients, messages: Collection[Taken]) -> None:
    with redis_session.opened(clients) as redis:
        redis.call("SELECT", str(clients.stack.app.broker_db))
        queues.end_timeout(redis, clients.stack.app.client, messages)
