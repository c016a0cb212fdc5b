"""Finds out where a RabbitMQ or Redis that Rabbitry did not set up listens, and what it holds.

No password is tried, and nothing is changed.
"""

from __future__ import annotations

import json
import re
import socket
import subprocess
from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path

from ...host import programs
from ...host.ports import Listener, clients_of
from ...redis import client
from ...redis.databases import LAST_DATABASE
from .answer import Contents, ForeignServer
from .foreign_servers import table_of_servers

PORTS = {"rabbitmq": 5672, "redis": 6379}
TITLES = {"rabbitmq": "RabbitMQ", "redis": "Redis"}
PORT = re.compile(
    r"""(?mi)^[ \t]*(?:port[ \t]+|listeners\.tcp\.\w+ *= *(?:\S*:)?|(?:RABBITMQ_)?NODE_PORT=)["']?(\d+)"""
)
PASSWORD = re.compile(r"(?mi)^[ \t]*requirepass[ \t]+(?!\"\")\S")
EVERYWHERE = {"0.0.0.0": "127.0.0.1", "*": "127.0.0.1", "::": "localhost"}
AMQP_HEADER, METHOD_FRAME = b"AMQP\x00\x00\x09\x01", b"\x01"
# Each call of rabbitmqctl takes a second.
MOST_VHOSTS, SECONDS = 5, 30


def with_contents(
    root: Path, found: list[ForeignServer], missing: Collection[str], listeners: Sequence[Listener]
) -> list[ForeignServer]:
    """Return the servers that were `found` with their contents, and any other that answers at a usual port.

    Such a one runs in a container or was started by hand. `missing` are the servers that the stack is about
    to set up.
    """
    described: list[ForeignServer] = [{**one, "contents": _of_package(root, one, listeners)} for one in found]
    for server in missing:
        at_port = [one for one in listeners if one["port"] == PORTS[server] and not one["ours"]]
        if not at_port or any(one["pids"] and one["contents"]["port"] == PORTS[server] for one in described):
            continue
        place = _place(PORTS[server], at_port)
        contents = _in_redis(place) if server == "redis" else place if _speaks_amqp(place) else None
        if contents:
            described.append(
                {
                    "server": server,
                    "title": TITLES[server],
                    "package": "",
                    "evidence": [],
                    "contents": contents,
                    "pids": [],
                    "unit": "",
                    "is_installed": False,
                    "paths": [],
                    "suffix": "",
                }
            )
    return described


def _of_package(root: Path, server: ForeignServer, listeners: Sequence[Listener]) -> Contents:
    signs, pids = table_of_servers()[server["title"]], set(server["pids"])
    configuration = ""
    for name in (*signs["shipped"], *signs["files"]):
        with suppress(OSError):
            configuration += (root / name).read_text(errors="replace") + "\n"
    port = int((PORT.findall(configuration) or [PORTS[server["server"]]])[-1])
    own = [one["port"] for one in listeners if pids & {held["pid"] for held in (one, *one["suspects"])}]
    port = min(own) if own and port not in own else port
    place = _place(port, [one for one in listeners if pids and one["port"] == port])
    if server["server"] == "redis":
        asked = _in_redis(place) if place["addresses"] else None
        return asked or {**place, "has_password": bool(PASSWORD.search(configuration))}
    with suppress(OSError, ValueError, KeyError, subprocess.SubprocessError):
        if pids:
            return _in_rabbitmq(place, (root / signs["start"]).with_name("rabbitmqctl"))
    return place


def _place(port: int, listeners: Sequence[Listener]) -> Contents:
    place: Contents = {"port": port, "addresses": [listener["address"] for listener in listeners]}
    return {**place, "has_clients": True} if listeners and clients_of([port], Path("/")).get(port) else place


def _address(place: Contents) -> str:
    return min(EVERYWHERE.get(address, address) for address in place["addresses"])


def _speaks_amqp(place: Contents) -> bool:
    with (
        suppress(OSError),
        socket.create_connection((_address(place), place["port"]), client.TIMEOUT) as peer,
    ):
        peer.sendall(AMQP_HEADER)
        return peer.recv(1) == METHOD_FRAME
    return False


def _in_redis(place: Contents) -> Contents | None:
    """Count the keys of the Redis at `place`; None if no Redis answers there."""
    try:
        with client.Session(_address(place), place["port"], "") as redis:
            keyspace = redis.info("keyspace")
            with_queues = [name[2:] for name in keyspace if _has_queues(redis, name[2:])]
    except client.Refused as refused:
        return {**place, "has_password": True} if refused.code in ("NOAUTH", "NOPERM") else None
    except (client.NotReady, ValueError):
        return None
    keys = {
        name[2:]: int(count[1]) for name, text in keyspace.items() if (count := re.match(r"keys=(\d+)", text))
    }
    free = next((number for number in range(LAST_DATABASE + 1) if str(number) not in keys), 0)
    found: Contents = {**place, "keys": keys, "database": free}
    return {**found, "with_queues": with_queues} if with_queues else found


def _has_queues(redis: client.Session, database: str) -> bool:
    """Whether a database has the bindings of Celery's default queue, or those that each worker makes."""
    with suppress(client.Refused):
        redis.call("SELECT", database)
        return bool(redis.call("EXISTS", "_kombu.binding.celery", "_kombu.binding.celery.pidbox"))
    return False


def _in_rabbitmq(place: Contents, rabbitmqctl: Path) -> Contents:
    """Count the queues and messages, and choose a login: `guest` on `/`, or one for the fullest vhost."""

    def ask(*words: str) -> list[dict[str, str]]:
        done = programs.run([str(rabbitmqctl), "--quiet", "--formatter", "json", *words], SECONDS)
        done.check_returncode()
        return list(json.loads(done.stdout))

    vhosts = sorted(vhost["name"] for vhost in ask("list_vhosts"))
    queues = {vhost: ask("list_queues", "-p", vhost, "messages") for vhost in vhosts[:MOST_VHOSTS]}
    found: Contents = {
        **place,
        "queues": {vhost: len(rows) for vhost, rows in queues.items()},
        "messages": {vhost: sum(int(row["messages"] or 0) for row in rows) for vhost, rows in queues.items()},
        "more_vhosts": len(vhosts) - len(queues),
    }
    for vhost in sorted(queues, key=lambda name: (name != "/", -len(queues[name]))):
        users = sorted(row["user"] for row in ask("list_permissions", "-p", vhost))
        if "guest" in users:
            return {**found, "user": "guest", "vhost": vhost}
        if users and ("user" not in found or len(queues[vhost]) > len(queues[found["vhost"]])):
            found |= {"user": users[0], "vhost": vhost}
    return found
