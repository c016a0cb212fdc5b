"""Tries from this host whether the managed RabbitMQ and Redis can be used as the stack needs them."""

from __future__ import annotations

import socket
import ssl
import uuid
from collections.abc import Callable
from functools import partial
from typing import TypeVar

from ...network import tls
from ...rabbitmq.amqp import REFUSED, AmqpError, Connection
from ...rabbitmq.deprecated_features import TRANSIENT_QUEUES
from ...redis import client
from . import managed_redis
from .answer import ManagedFault
from .request import PASSWORD_MARK, ManagedRabbitmq, ManagedRedis, ManagedServer, ManagedServers

TIMEOUT = 4.0
# Reasons of a node that is not there.
AWAY = ("name", "refused", "silent")
# Remote control of workers uses queues with such names; Flower gets task events through the second one.
CONTROL = ("rabbitry-check@{}.celery.pidbox", "celeryev.rabbitry-check-{}")

Server = TypeVar("Server", bound=ManagedServer)


def login_faults(asked: ManagedServers) -> list[ManagedFault]:
    """Log in to the managed (externally hosted) RabbitMQ and Redis in `asked` as the stack will, and return a
    fault for each failure; [] when all works.

    `why` is `name`, `refused`, `silent`, `certificate`, `chain` (only some clients refuse the certificate),
    `login`, `vhost`, `limit`, `right`, `transient`, one of `managed_redis.missing_abilities`, or `answer`.
    """
    found = []
    if rabbitmq := asked.get("rabbitmq"):
        found += _server_faults("rabbitmq", rabbitmq, asked, _rabbitmq)
    if redis := asked.get("redis"):
        found += _server_faults("redis", redis, asked, _redis)
    return found


def _server_faults(
    server: str,
    place: Server,
    asked: ManagedServers,
    log_in: Callable[[str, int, Server, ssl.SSLContext | None], list[ManagedFault]],
) -> list[ManagedFault]:
    by_node: list[list[ManagedFault]] = []
    for host in place["hosts"]:
        context = ssl.create_default_context(cadata=asked["ca"] or None) if place["tls"] else None
        address: ManagedFault = {
            "server": server,
            "address": f"{host}:{place['port']}",
            "username": "",
            "vhost": "",
        }
        faults = log_in(host, int(place["port"]), place, context)
        if context and not any(fault["why"] in (*AWAY, "certificate") for fault in faults):
            faults += _other_clients_faults(server, host, int(place["port"]), context)
        by_node.append([{**address, **fault} for fault in faults])
    # Of several nodes some may be down; one that answers tells what is wrong with the accounts.
    answering = [faults for faults in by_node if not any(fault["why"] in AWAY for fault in faults)]
    return [fault for faults in answering[:1] or by_node for fault in faults]


def _other_clients_faults(server: str, host: str, port: int, context: ssl.SSLContext) -> list[ManagedFault]:
    """Verify the server's certificate by the rules of other Python versions, which are stricter or more
    lenient than this one's. Returns a list with the fault if they refuse it, else [].
    """
    flags = tls.OLDER if context.verify_flags & ssl.VERIFY_X509_STRICT else tls.NEWEST
    try:
        tls.connect(host, port, TIMEOUT, tls.with_flags(context, flags)).close()
    except ssl.SSLCertVerificationError as error:
        is_certain = server == "rabbitmq" and flags == tls.OLDER
        return [{"why": "certificate" if is_certain else "chain", "text": error.verify_message}]
    except OSError:
        """It has answered a moment ago."""
    return []


def _rabbitmq(
    host: str, port: int, place: ManagedRabbitmq, context: ssl.SSLContext | None
) -> list[ManagedFault]:
    faults: list[ManagedFault] = []
    for login in place["logins"]:
        account: ManagedFault = {"username": login["username"], "vhost": login["vhost"]}
        password, is_logged_in = login["password"].removeprefix(PASSWORD_MARK), False
        try:
            with Connection(
                host, port, login["username"], password, login["vhost"], TIMEOUT, context
            ) as broker:
                is_logged_in = True
                for name in CONTROL:
                    queue = {"name": name.format(uuid.uuid4().hex), "durable": False, "auto_delete": True}
                    # An exclusive queue goes with the connection, and another one after a second.
                    broker.declare_queue(
                        {**queue, "arguments": {"x-expires": 1000}}, exclusive=not place["transient"]
                    )
        except AmqpError as error:
            faults.append({**account, "why": _amqp_fault_kind(error, is_logged_in), "text": str(error)})
        except OSError as error:
            return [{**account, **_connection_fault(error)}]
    return faults


def _amqp_fault_kind(error: AmqpError, is_logged_in: bool) -> str:
    """Classify an AMQP error as `transient`, `limit`, `right`, `login`, `vhost` or `answer`. Its code and
    whether the login succeeded count most, since RabbitMQ and LavinMQ have different texts.
    """
    text = str(error)
    if TRANSIENT_QUEUES in text:
        return "transient"
    if "limit" in text and "is reached" in text:
        return "limit"
    if error.code == REFUSED:
        return "right" if is_logged_in else "login"
    return "vhost" if text.startswith("NOT_ALLOWED") and ("vhost" in text or "access" in text) else "answer"


def _redis(host: str, port: int, place: ManagedRedis, context: ssl.SSLContext | None) -> list[ManagedFault]:
    account: ManagedFault = {"username": place["username"]}
    connect = partial(client.Session, host, port, place["password"], context, place["username"])
    try:
        return [{**account, **ability} for ability in managed_redis.missing_abilities(connect, place)]
    except client.Refused as error:
        whys = {"WRONGPASS": "login", "NOAUTH": "login", "NOPERM": "right", client.CERTIFICATE: "certificate"}
        text = getattr(error.__cause__, "verify_message", "") or str(error)
        why = "limit" if "max number of clients" in text else whys.get(error.code, "answer")
        return [{**account, "why": why, "text": text}]
    except client.NotReady as error:
        return [{**account, **_connection_fault(error.__cause__ or error)}]


def _connection_fault(error: BaseException) -> ManagedFault:
    """Classify a failure to connect as a fault: `certificate`, `name`, `refused` or `silent`."""
    text = getattr(error, "strerror", "") or str(error) or type(error).__name__
    if isinstance(error, ssl.SSLCertVerificationError):
        return {"why": "certificate", "text": error.verify_message}
    if isinstance(error, socket.gaierror):
        return {"why": "name", "text": text}
    if isinstance(error, ConnectionRefusedError):
        return {"why": "refused", "text": text}
    return {"why": "silent", "text": text}
