"""Writes the model and the passwords of a project on found servers, as those of managed servers."""

from __future__ import annotations

import json
from dataclasses import asdict, replace

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import model
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import (
    BACKEND,
    BROKER,
    Account,
    Endpoint,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import PLAIN
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import brokers

from rabbitry.dev_shared.own_broker import AMQP, REDIS, Address, OwnBroker
from rabbitry.found import probe
from rabbitry.found.environment import FoundEnvironment

HOST = model.Host("localhost", "localhost", "local", "", "", (), ())
# Stands for a server that the project does not use, or whose address is not known yet.
NONE = replace(Address.of("redis://"), port=0)
# Seconds that `call` waits for a task while `dev` does not run.
LONGEST_TASK = 300
# The file in the folder of records that names the Redis which has them instead.
REDIS_URL = "redis-url"


def write(environment: FoundEnvironment, chosen: OwnBroker | None = None, backend: str = "") -> None:
    """Write the model for the `chosen` broker and the URL of the project's results, if a found Redis has
    them. Without a choice the model has no server.

    Rabbitry's records are beside the results, or else beside the tasks; in files if no Redis takes them.
    """
    broker = Address.of(chosen.url) if chosen else NONE
    has_amqp, results = broker.kind == AMQP, Address.of(backend) if backend else NONE
    # The model has one Redis.
    is_beside_results = has_amqp or replace(results, place="") == replace(broker, place="")
    store, url = (results, backend) if is_beside_results else (broker, chosen.url if chosen else "")
    is_in_redis = bool(store.port) and probe.takes_records(store)
    app = model.App(
        name=environment.app(),
        module="",
        home=str(environment.records.parent),
        celery="",
        vhost=broker.place if has_amqp else environment.app(),
        account=Account(broker.user, "app"),
        db=int(store.place),
        broker_db=0 if has_amqp else int(broker.place),
        exchange="celery",
        queue_type="classic",
        queues=chosen.report.queues if chosen else (),
        longest_task=LONGEST_TASK,
        workers=(),
        beat=None,
        flower=None,
        defaults="celery",
        client=chosen.client if chosen else PLAIN,
        task_outcomes=is_in_redis,
        servers_only=True,
    )
    kind = brokers.broker_kind(brokers.RABBITMQ if has_amqp else REDIS, ("brokers", "backends"))
    stack = model.Stack(
        schema=model.SCHEMA,
        env=environment.name,
        runs_on="hosts",
        endpoints=model.Endpoints(_endpoint(broker) if has_amqp else None, None, _endpoint(store)),
        brokers=(),
        replication=None,
        accounts=dict.fromkeys(model.ACCOUNTS, app.account) | {"redis": Account(store.user, "redis")},
        apps=(app,),
        hosts=(HOST,),
        broker=model.BrokerKind(kind["name"], kind["service"]),
        managed=(*([BROKER] if has_amqp else []), *([BACKEND] if store.port else [])),
        found=True,
    )
    for folder in reversed((environment.records, *environment.records.parents[:2])):
        folder.mkdir(mode=0o700, exist_ok=True)
    contents = {
        environment.records / REDIS_URL: url if is_in_redis else "",
        environment.secrets: json.dumps({"app": broker.password, "redis": store.password}),
        environment.stack: json.dumps(asdict(stack), indent=2),
    }
    for path, text in contents.items():
        if files.read(path) != text.encode():
            files.write(path, text.encode(), 0o600)


def _endpoint(address: Address) -> Endpoint:
    return Endpoint(address.host, address.port, HOST.name)
