"""How tasks are sent: with publisher confirms, and with the patches that these need."""

from __future__ import annotations

import logging
import os
import socket
import time
from collections.abc import Container
from contextlib import suppress
from functools import partial
from typing import Any

from amqp import spec
from amqp.exceptions import MessageNacked, RecoverableConnectionError
from kombu import pools
from kombu.exceptions import OperationalError
from kombu.transport import pyamqp
from kombu.utils.functional import lazy

# Seconds for which a sender waits for RabbitMQ in an alarm, and between two attempts of a worker or beat.
TIMEOUT, PAUSE = 5.0, 1.0
# Seconds for an answer without an alarm: a cluster takes up to ten to give a silent node up.
SILENCE = 20.0
ALARM = "RabbitMQ blocks senders because of a memory or disk alarm"
# By these words Redis says that its memory or its disk is full, or that it is no longer the master.
NO_WRITES = ("maxmemory", "MISCONF", "read only replica")

logger = logging.getLogger("rabbitry_patches")
# Whether this process is a worker or beat, whose sends have no time limit.
waits = False
# {(process id, broker): the socket of a connection that an alarm blocks}. RabbitMQ writes to it at its end.
blocked: dict[tuple[int, str], Any] = {}


def confirm_by_default(app: Any) -> None:
    """Give each of the application's connections for sending publisher confirms, unless it turns them off.

    A default in its settings is not enough: it may assign `broker_transport_options` after they were read.
    """
    usual = app.connection_for_write

    def connection_for_write(*args: Any, **options: Any) -> Any:
        connection = usual(*args, **options)
        connection.transport_options.setdefault("confirm_publish", True)
        return connection

    app.connection_for_write = connection_for_write


def unconfirm_commands(event_exchanges: Container[str]) -> None:
    """Give kombu a channel that asks for no confirm of a command, a reply or an event."""

    class TolerantChannel(pyamqp.Connection.Channel):
        def basic_publish_confirm(self, *args: Any, **options: Any) -> Any:
            exchange = options.get("exchange", "")
            if not (exchange.endswith(".pidbox") or exchange in event_exchanges):
                return super().basic_publish_confirm(*args, **options)
            # A channel that has carried a task gets a confirm for each message.
            send = super().basic_publish_confirm if self._confirm_selected else super().basic_publish
            with suppress(MessageNacked):
                return send(*args, **options)

    pyamqp.Connection.Channel = TolerantChannel


def limit_confirms() -> None:
    """Give kombu a connection and a channel whose confirmed sends fail when RabbitMQ is late."""

    class Connection(pyamqp.Connection):
        is_blocked = False

        def _on_blocked(self, *args: Any) -> Any:
            self.is_blocked = True
            return super()._on_blocked(*args)

        def _on_unblocked(self, *args: Any) -> Any:
            self.is_blocked = False
            return super()._on_unblocked(*args)

        def close(self, *args: Any, **options: Any) -> Any:
            if self.is_blocked and self.confirm_publish:  # RabbitMQ would answer only after the alarm
                self.collect()
            return super().close(*args, **options)

    pyamqp.Connection.Channel = type("Channel", (Limited, pyamqp.Connection.Channel), {})
    pyamqp.Transport.Connection = Connection


class Limited(pyamqp.Channel):
    """A channel that raises kombu's OperationalError, which kombu does not retry, when RabbitMQ is late."""

    @property
    def limit(self) -> float | None:
        """Seconds for an answer; None if the channel has no confirms, or is that of a worker or beat."""
        if waits or not (self.connection and self.connection.confirm_publish):
            return None
        return self.connection.read_timeout or TIMEOUT

    @property
    def is_blocked(self) -> bool:
        return getattr(self.connection, "is_blocked", False)

    def open(self) -> Any:
        # After an error py-amqp before 5.4 opens the channel again, and waits for confirms without asking.
        self._confirm_selected = False
        return super().open()

    def close(self, *args: Any, **options: Any) -> Any:
        if self.is_blocked and self.connection.confirm_publish:
            return self.connection.collect()
        return super().close(*args, **options)

    def basic_publish_confirm(self, *args: Any, **options: Any) -> Any:
        if self.limit and has_alarm(self.connection.host):
            raise OperationalError(f"{ALARM}: the task was not sent")
        return super().basic_publish_confirm(*args, **options)

    def _basic_publish(self, *args: Any, **options: Any) -> Any:
        options["timeout"] = options.get("timeout") or self.limit
        try:
            return super()._basic_publish(*args, **options)
        except RecoverableConnectionError as error:
            if self.limit and is_timeout(error.__context__):
                raise self.given_up(options["timeout"], is_written=False) from None
            raise

    def send_method(self, *args: Any, **options: Any) -> Any:
        try:
            while self.limit and self.is_blocked:
                self.connection.drain_events(timeout=self.limit)
        except socket.timeout:
            raise self.given_up(self.limit, is_written=False) from None
        return super().send_method(*args, **options)

    def wait(self, method: Any, callback: Any = None, timeout: float | None = None, **options: Any) -> Any:
        is_confirm = isinstance(method, list) and spec.Basic.Ack in method
        if not is_confirm and (timeout or not self.limit):
            return super().wait(method, callback, timeout, **options)
        own = timeout or getattr(self.connection, "read_timeout", None)
        waited = 0.0
        while True:
            try:
                # A worker too: with TLS its socket times out anyway, and kombu would send the task again.
                return super().wait(method, callback, own or TIMEOUT, **options)
            except socket.timeout as error:
                if not is_timeout(error):
                    raise
                waited += own or TIMEOUT
                # Other requests than those of a send, such as to purge a long queue, may take their time.
                is_of_send = is_confirm or method == spec.Queue.DeclareOk
                is_late = self.is_blocked or (is_of_send and waited >= (own or SILENCE))
                if is_late and (own or self.limit):
                    raise self.given_up(waited, is_written=is_confirm) from None

    def given_up(self, seconds: float | None, *, is_written: bool) -> OperationalError:
        """End the connection, whose late answer would be taken for the next one, and return the error."""
        connection, cause = self.connection, f"RabbitMQ has not answered in {seconds:g} s"
        if self.is_blocked:
            cause = ALARM
            blocked[os.getpid(), connection.host], connection._transport = connection.transport, None
        connection.collect()
        result = "is not confirmed, and may still run once" if is_written else "was not sent"
        return OperationalError(f"{cause}: the task {result}")


def has_alarm(host: str) -> bool:
    """Whether the alarm lasts in which a send of this process to `host` has failed.

    RabbitMQ would take each further task after the alarm, and keep its connection until then.
    """
    if transport := blocked.pop((os.getpid(), host), None):
        try:
            with transport.having_timeout(0):
                transport.read_frame()
        except OSError as error:
            if is_timeout(error):
                blocked[os.getpid(), host] = transport
                return True
        transport.close()
    return False


def is_timeout(error: BaseException | None) -> bool:
    """Whether a time limit of Python has ended. The kernel's ETIMEDOUT means that the connection is lost."""
    return isinstance(error, socket.timeout) and error.errno is None


def wait_for_broker(app: Any) -> None:
    """Let the tasks that `app` sends wait for the broker, unless it has its own settings for retries."""
    from celery.app.defaults import DEFAULTS

    amqp = app.amqp
    create = amqp._create_task_sender

    def create_waiting() -> Any:
        usual = create()
        if any(
            app.conf[name] != DEFAULTS[name] for name in ("task_publish_retry", "task_publish_retry_policy")
        ):
            return usual

        def send_task_message(producer: Any, *args: Any, **options: Any) -> Any:
            is_own = options.get("retry") is False or options.get("retry_policy")
            return usual(producer if is_own else Waiting(producer), *args, **options)

        return send_task_message

    # Replies to commands would share the tasks' connections, and make the worker's own loop wait with them.
    unconfirmed = partial(app.connection_for_write, transport_options={"confirm_publish": False})
    app.control.mailbox._producer_pool = lazy(lambda: pools.producers[unconfirmed()])
    vars(app.control.mailbox).pop("producer_pool", None)

    global waits
    waits, amqp._create_task_sender = True, create_waiting
    # The application may have sent a task at its import.
    vars(amqp).pop("send_task_message", None)


def is_outage(error: BaseException, connection: Any) -> bool:
    """Whether the broker takes no task for now. Its refusal of this task or of the login would never end."""
    if type(error).__name__ == "AuthenticationError":
        return False
    return isinstance(error, connection.connection_errors) or any(words in str(error) for words in NO_WRITES)


class Waiting:
    """A producer that repeats a message for as long as the broker cannot be reached."""

    def __init__(self, producer: Any) -> None:
        self.producer = producer

    def __getattr__(self, name: str) -> Any:
        return getattr(self.producer, name)

    def publish(self, *args: Any, **options: Any) -> Any:
        connection, is_logged = self.producer.connection, False
        while True:
            try:
                return self.producer.publish(*args, **options)
            except (OperationalError, *connection.recoverable_connection_errors) as error:
                if not is_outage(error.__cause__ or error, connection):
                    raise
                if not is_logged:
                    logger.warning("A task waits to be sent until the broker is back: %s", error)
                is_logged = True
            time.sleep(PAUSE)
            connection.collect()
            self.producer.revive(connection)
