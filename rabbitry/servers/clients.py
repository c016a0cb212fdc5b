"""Makes clients for a running stack (pika, Celery, Redis, HTTP), all with short timeouts."""

from __future__ import annotations

import logging
import os
import ssl
from collections.abc import Mapping
from dataclasses import replace
from functools import cached_property
from importlib import import_module
from threading import Thread
from typing import TYPE_CHECKING, Any, cast
from urllib.parse import quote

from rabbitry.errors import StackError
from rabbitry.injected.rabbitry_records import Records
from rabbitry.servers import app_serializer
from rabbitry.servers.check_result import Alarm, Broken
from rabbitry.servers.http import ANSWER_TIMEOUT, Refused, Response, get
from rabbitry.stack.model import TRANSPORT_OPTIONS, Account, Endpoint, Stack

if TYPE_CHECKING:
    import pika
    import redis
    from celery import Celery

CONNECT_TIMEOUT, SENTINEL_TIMEOUT = 2.0, 1.0
# Seconds for a connection, a message and its confirm, of which a busy machine needs several.
PUBLISH_TIMEOUT = 15.0
# Seconds after which a client of Redis puts tasks back that workers hold: ours never does.
NEVER = 10 * 365 * 24 * 3600

# Their tracebacks of lost connections are not needed: `failure_cause.explain` says the cause.
for _name in ("pika", "amqp", "kombu", "celery"):
    logging.getLogger(_name).setLevel(logging.CRITICAL)


_imports: list[Thread] = []


def import_meanwhile() -> None:
    """Import the clients' libraries in a thread, once. Call it when this process begins to wait for something
    else: until then the thread would only take turns with it.
    """
    if _imports:
        return

    def run() -> None:
        for name in ("pika", "celery.backends.redis", "kombu.transport.pyamqp"):
            import_module(name)

    _imports.append(Thread(target=run, daemon=True))
    _imports[-1].start()


class Clients:
    """Makes clients from the stack's endpoints and accounts; `secrets` maps secret names to passwords.

    The clients are for the stack's first application. `addresses` has the addresses to connect to, such as
    those of SSH tunnels, by names as in `Stack.endpoints_by_name`; other endpoints have their own address.
    """

    def __init__(
        self, stack: Stack, secrets: Mapping[str, str], addresses: Mapping[str, tuple[str, int]] | None = None
    ) -> None:
        self.stack = stack
        self.secrets = secrets
        self.addresses = addresses or {}
        for thread in _imports:
            thread.join()

    def _address(self, name: str) -> Endpoint:
        """The address to connect to for the endpoint called `name`."""
        endpoint = self.stack.endpoints_by_name()[name]
        host, port = self.addresses.get(name, (endpoint.host, endpoint.port))
        return replace(endpoint, host=host, port=port)

    def _context(self, name: str) -> ssl.SSLContext | None:
        """Return the SSL context for connecting to the endpoint `name`; None without TLS."""
        return self.stack.way(name, self.addresses)[1]

    def password(self, account: Account) -> str:
        """The account's password."""
        return self.secrets[account.secret]

    def amqp(self, username: str | None = None, password: str | None = None) -> pika.BlockingConnection:
        """An AMQP connection to the application's vhost, by default as the application's user."""
        import pika

        account = self.stack.app.account
        endpoint = self._address("amqp")
        name = account.username if username is None else username
        context = self._context("amqp")
        return pika.BlockingConnection(
            pika.ConnectionParameters(
                host=endpoint.host,
                port=endpoint.port,
                virtual_host=self.stack.app.vhost,
                credentials=pika.PlainCredentials(
                    name, self.password(account) if password is None else password
                ),
                connection_attempts=1,
                socket_timeout=CONNECT_TIMEOUT,
                stack_timeout=CONNECT_TIMEOUT + 1,
                # During an alarm the broker stops reading, and without this a publisher waits for ever.
                blocked_connection_timeout=CONNECT_TIMEOUT,
                heartbeat=0,
                ssl_options=pika.SSLOptions(context, self.stack.broker_endpoint.host) if context else None,
                client_properties={"connection_name": "rabbitry smoke"},
            )
        )

    @cached_property
    def _redis_name(self) -> str:
        """The name of the Redis endpoint that accepts writes. With replication the first sentinel that
        answers names it; Broken when none does.
        """
        replication = self.stack.replication
        if replication is None:
            return "redis"
        from redis import RedisError

        first_error = ""
        for sentinel in replication.sentinels:
            try:
                master = self.sentinel(sentinel.on)["ip"]
            except RedisError as error:
                first_error = first_error or f"{self._address(f'sentinel/{sentinel.on}')}: {error}"
                continue
            node = next((node for node in replication.nodes if node.host == master), replication.nodes[0])
            return f"redis/{node.on}"
        cause = f"no sentinel names a master: {first_error}"
        raise Broken(cause, service="redis-sentinel", hint="./inv doctor")

    @property
    def redis_endpoint(self) -> Endpoint:
        """Where Redis accepts writes."""
        return self._address(self._redis_name)

    def _redis_tls(self, name: str) -> dict[str, Any]:
        """Return redis-py's options for checking the certificate of the endpoint `name`; {} without TLS."""
        context = self._context(name)
        if self.stack.tls is None or context is None:
            return {}
        return {
            "ssl_cert_reqs": context.verify_mode,
            "ssl_ca_data": self.stack.tls.trusted,
            "ssl_check_hostname": context.check_hostname,
        }

    def sentinel(self, host: str) -> dict[str, Any]:
        """Facts on the master from the sentinel on `host`: ip, flags, num-slaves, quorum and more.

        Raises redis.RedisError when it does not answer, refuses the password or knows no such master.
        """
        replication = self.stack.replication
        if replication is None:
            raise ValueError("this stack has one Redis")
        timeouts = {"socket_connect_timeout": SENTINEL_TIMEOUT, "socket_timeout": SENTINEL_TIMEOUT}
        with self._redis_at(f"sentinel/{host}", **timeouts) as client:
            return dict(client.sentinel_master(replication.master))

    def queues(self) -> redis.Redis:
        """Return a client for the Redis database with the application's queues, where Redis is the broker."""
        return self.redis(db=self.stack.app.broker_db)

    @cached_property
    def records(self) -> redis.Redis:
        """A client for the Redis database with the application's task results; it returns bytes."""
        if self.stack.has_records_in_files:
            return cast("redis.Redis", Records(self.stack.records))
        return self.redis(decode_responses=False)

    def _redis_at(self, name: str, **overrides: Any) -> redis.Redis:
        """A client for the endpoint `name`, which is a Redis or a sentinel."""
        import redis
        from redis.backoff import NoBackoff
        from redis.retry import Retry

        endpoint, account = self._address(name), self.stack.accounts["redis"]
        arguments: dict[str, Any] = {
            "host": endpoint.host,
            "port": endpoint.port,
            "password": self.password(account),
            "socket_connect_timeout": CONNECT_TIMEOUT,
            "socket_timeout": ANSWER_TIMEOUT,
            "retry": Retry(NoBackoff(), 0),
            "decode_responses": True,
        }
        if tls := self._redis_tls(name):
            arguments |= {"ssl": True, **tls}
        return redis.Redis(**(arguments | overrides))

    def redis(self, **overrides: Any) -> redis.Redis:
        """A client for the application's database in Redis; `overrides` are arguments of redis-py."""
        own = {"db": self.stack.app.db, "username": self.stack.accounts["redis"].username or None}
        return self._redis_at(self._redis_name, **(own | overrides))

    @property
    def celery(self) -> Celery:
        """A Celery client with the application's exchange, queues, serializer and result backend."""
        app_serializer.register(self.stack.app)
        return self._celery

    @cached_property
    def _celery(self) -> Celery:
        """The cached Celery client, which waits for the broker to confirm each message.

        It declares nothing in RabbitMQ: a missing queue must be reported and not repaired. Redis has nobody
        who declares an exchange, so that messages go to their queue without one.
        """
        from celery import Celery
        from kombu import Exchange, Queue

        app = self.stack.app
        redis_endpoint, store_login = self.redis_endpoint, _login(self, self.stack.accounts["redis"])
        exchange = Exchange(app.exchange if self.stack.has_amqp else "", type="topic", no_declare=True)
        kind = {"x-queue-type": app.queue_type}
        # An application that has only the servers may have no known queue.
        queues = app.queues or ("celery",)
        # Celery prefers variables of the environment to these settings, and the user's shell may have some.
        for name in [name for name in os.environ if name.startswith("CELERY_")]:
            del os.environ[name]
        # Without fixups, since that shell may also name Django's settings.
        client = Celery("rabbitry", set_as_current=False, fixups=[])
        tls = self._redis_tls(self._redis_name)
        if tls:
            client.conf.update(redis_backend_use_ssl=tls)
        secure = "s" if tls else ""
        client.conf.update(
            **(self._through_amqp() if self.stack.has_amqp else self._through_redis(tls)),
            result_backend=f"redis{secure}://{store_login}@{redis_endpoint}/{app.db}",
            **app_serializer.register(app),
            control_exchange=app.client.control_exchange,
            task_queues=[
                Queue(name, exchange, routing_key=name, queue_arguments=kind, no_declare=True)
                for name in queues
            ],
            task_default_queue=queues[0],
            task_default_exchange=exchange.name,
            task_default_exchange_type="topic",
            task_default_routing_key=queues[0],
            task_create_missing_queues=False,
            task_publish_retry=False,
            broker_connection_timeout=CONNECT_TIMEOUT,
            broker_pool_limit=1,
            # Tasks are sent from several threads, which must share one result backend.
            result_backend_thread_safe=True,
            redis_socket_connect_timeout=CONNECT_TIMEOUT,
            redis_socket_timeout=ANSWER_TIMEOUT,
            result_backend_transport_options={
                "retry_policy": {"max_retries": 0, "timeout": ANSWER_TIMEOUT},
                "global_keyprefix": app.client.result_prefix,
            },
        )
        # Otherwise Celery cancels pending results while the interpreter ends, and prints a traceback.
        client.backend.remove_pending_result = lambda result: result
        return client

    def _through_amqp(self) -> dict[str, Any]:
        """Celery's settings for RabbitMQ as the broker."""
        context, login = self._context("amqp"), _login(self, self.stack.app.account)
        settings: dict[str, Any] = {
            "broker_transport_options": {
                "confirm_publish": True,
                "max_retries": 0,
                "read_timeout": ANSWER_TIMEOUT,
                "write_timeout": ANSWER_TIMEOUT,
            },
        }
        if context and self.stack.tls:
            checks = {"cadata": self.stack.tls.trusted, "check_hostname": True}
            name = self.stack.broker_endpoint.host
            settings |= {"broker_use_ssl": {"context": checks, "server_hostname": name}}
        secure = "s" if context else ""
        url = f"amqp{secure}://{login}@{self._address('amqp')}/{self.stack.app.path}"
        return {"broker_url": url, **settings}

    def _through_redis(self, tls: Mapping[str, Any]) -> dict[str, Any]:
        """Celery's settings for Redis as the broker."""
        login = _login(self, self.stack.accounts["redis"])
        return {
            "broker_url": f"redis://{login}@{self.redis_endpoint}/{self.stack.app.broker_db}",
            "broker_use_ssl": tls or False,
            "broker_transport_options": {
                **{name: getattr(self.stack.app.client, name) for name in TRANSPORT_OPTIONS},
                "visibility_timeout": NEVER,
                "max_retries": 0,
                "socket_connect_timeout": CONNECT_TIMEOUT,
                "socket_timeout": ANSWER_TIMEOUT,
            },
        }

    def forget_celery(self) -> None:
        """Drop the Celery client, whose channel is closed after an error; the next use makes a new one."""
        self.__dict__.pop("_celery", None)

    def management(self, path: str, *, expect: tuple[int, ...] = (200,)) -> Any:
        """GET /api/<path> from RabbitMQ's management API as the monitoring user; returns the parsed JSON."""
        if self.stack.endpoints.management is None:
            raise StackError(
                "this needs the management API of RabbitMQ, but `stack_broker_api_url` is empty",
                "write `stack_broker_api_url: https://broker.example.org`, and run ./inv up",
            )
        account = self.stack.accounts["monitor"]
        place, context = self._address("management"), self._context("management")
        response = get(place, f"/api/{path}", account.username, self.password(account), context)
        if response.status not in expect:
            raise Refused("the management API", f"/api/{path}", response.status, account.username)
        # A route that does not exist has no JSON.
        return {} if response.status == 404 else response.json()

    def flower(self, path: str, *, login: bool = True) -> Response:
        """GET a page of Flower, with its password or without a login."""
        name = self.stack.app.name
        flower = self.stack.app.flower
        if flower is None:
            raise ValueError(f"the application `{name}` has no Flower")
        account = self.stack.account_of(self.stack.app, "flower")
        credentials = (account.username, self.password(account)) if login else ("", "")
        place, context = self._address(f"flower/{name}"), self._context(f"flower/{name}")
        return get(place, f"{flower.path}{path}", *credentials, context)

    def check_alarms(self) -> None:
        """Raise Alarm when the broker reports an alarm, during which it blocks every publisher.

        Redis has none: it refuses what it has no room for at once. LavinMQ does not tell.
        """
        if self.stack.endpoints.management is None:
            return
        alarms = self.management("health/checks/alarms", expect=(200, 404, 503)).get("alarms", [])
        if alarms:
            names = " and ".join(sorted({str(alarm["resource"]).replace("_", " ") for alarm in alarms}))
            raise Alarm(
                f"rabbitmq-server raises its {names} alarm: publishers are blocked",
                service="rabbitmq-server",
                hint="./inv status",
            )


def _login(clients: Clients, account: Account) -> str:
    return f"{quote(account.username, safe='')}:{quote(clients.password(account), safe='')}"
