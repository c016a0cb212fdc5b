"""Collects facts of RabbitMQ: from its management API, from AMQP logins, and from its files."""

from __future__ import annotations

import functools
import re
import shlex
import socket
import ssl
from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ..accounts import account
from ..layout import HERE
from ..rabbitmq import amqp
from ..rabbitmq.management_api import ApiError, Management
from .erlang_handshake import accepts
from .question import Question

LOGIN_TIMEOUT = 3.0


def login(
    host: str,
    port: int,
    username: str,
    password: str,
    vhost: str,
    timeout: float = LOGIN_TIMEOUT,
    context: ssl.SSLContext | None = None,
) -> dict[str, Any]:
    """Try to log in by AMQP; returns {"code": 0 for success or AMQP's error, "text", "username", "vhost"}.

    The code is -1 when there is no answer in time, and the text says why.
    """
    asked = {"username": username, "vhost": vhost}
    try:
        amqp.Connection(host, port, username, password, vhost, timeout, context).close()
    except amqp.AmqpError as error:
        return {**asked, "code": error.code, "text": str(error)}
    except OSError as error:
        return {**asked, "code": -1, "text": str(error) or type(error).__name__}
    return {**asked, "code": 0, "text": ""}


PLUGIN = re.compile(r"\w+")
# Settings that are collected; the values of others may be passwords.
SHOWN = re.compile(
    r"consumer_timeout|listeners|management\.tcp|deprecated_features|disk_free|vm_memory|log\."
)
# The default port for connections between nodes.
DISTRIBUTION_PORT = 25672


def collect_node(root: Path = Path("/")) -> dict[str, Any]:
    """Return {"name", "resolves", "cookie", "data", "settings", "plugins"}, from the node's files.

    name: rabbit@localhost. resolves: {"host", "addresses", "error", "here": whether one is this machine's}.
    cookie: {"path", "there": whether it exists, "mode", "user", "running": whether the node uses it, or
    None}. data: {name of a node with data on this host: seconds since 1970 of its oldest file}. settings:
    {key: value} of rabbitmq.conf, for the keys in SHOWN. plugins: names in the file enabled_plugins, None
    without it.
    """
    base = root / HERE.prefix.lstrip("/")
    folder = base / "etc/rabbitmq"
    environment = _pairs(folder / "rabbitmq-env.conf")
    name = environment.get("NODENAME") or f"rabbit@{socket.gethostname().partition('.')[0]}"
    home = Path(HERE.user_home) if HERE.prefix else root / "var/lib/rabbitmq"
    data = Path(environment.get("MNESIA_BASE") or base / "var/lib/rabbitmq/mnesia")
    # The node listens on the same address as epmd.
    address, port = environment.get("ERL_EPMD_ADDRESS") or "127.0.0.1", environment.get("DIST_PORT")
    if address.startswith("$("):
        # The file looks up the name of the node's host.
        address = name.rpartition("@")[2]
    return {
        "name": name,
        "resolves": resolves(name.rpartition("@")[2]),
        "cookie": cookie(home / ".erlang.cookie", name, (address, int(port or DISTRIBUTION_PORT))),
        "data": {
            path.name: _created(path) for path in sorted(data.glob("*@*")) if (path / "quorum").is_dir()
        },
        "settings": {
            key: value for key, value in _pairs(folder / "rabbitmq.conf").items() if SHOWN.match(key)
        },
        "plugins": _plugins(folder / "enabled_plugins"),
    }


def resolves(host: str) -> dict[str, Any]:
    """Look up the host in a node's name, see `collect_node`."""
    answer: dict[str, Any] = {"host": host, "addresses": [], "error": "", "here": False}
    try:
        entries = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        return {**answer, "error": getattr(error, "strerror", "") or str(error)}
    addresses = sorted({str(one[4][0]) for one in entries})
    return {**answer, "addresses": addresses, "here": any(map(_is_local_address, addresses))}


def cookie(path: Path, node: str, end: tuple[str, int]) -> dict[str, Any]:
    """The state of the cookie file, and whether the node that runs at ``end`` accepts the cookie."""
    facts: dict[str, Any] = {"path": str(path), "there": False, "mode": "", "user": "", "running": None}
    with suppress(OSError):
        status = path.lstat()
        facts |= {
            "there": True,
            "mode": f"{status.st_mode & 0o7777:04o}",
            "user": account("user", status.st_uid),
        }
        facts["running"] = accepts(*end, node, path.read_bytes().strip())
    return facts


def _pairs(path: Path) -> dict[str, str]:
    pairs = {}
    with suppress(OSError):
        for line in path.read_text(encoding="utf-8", errors="replace").splitlines():
            key, sign, value = line.partition("=")
            if sign and not key.lstrip().startswith("#"):
                pairs[key.strip().removeprefix("RABBITMQ_")] = _plain(value)
    return pairs


def _plain(value: str) -> str:
    try:
        return " ".join(shlex.split(value))
    except ValueError:
        return value.strip()


def _plugins(path: Path) -> list[str] | None:
    try:
        text = path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return None
    return PLUGIN.findall(re.sub(r"%.*", "", text))


def _created(path: Path) -> float:
    # These files are written when the node is created and rarely later; most others at each start.
    marks = ("coordination/*/*/config", "schema.DAT", "*.DCD", "msg_stores/vhosts/*/.vhost")
    times = []
    for mark in (found for pattern in marks for found in path.glob(pattern)):
        with suppress(OSError):
            times.append(mark.stat().st_mtime)
    return round(min(times, default=0.0), 2)


def _is_local_address(address: str) -> bool:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with suppress(OSError), socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.bind((address, 0))
        return True
    return False


TIMEOUT = 3.0
QUESTIONS = {
    "nodes": "/api/nodes",
    "users": "/api/users",
    "vhosts": "/api/vhosts",
    "permissions": "/api/permissions",
    "queues": "/api/queues?disable_stats=true&enable_queue_totals=true",
    "connections": "/api/connections",
    "consumers": "/api/consumers",
}
# Statistics are seconds old; without them the list of queues names the policy that applies now.
OBJECTS = {"queues": "?disable_stats=true", "policies": "", "bindings": ""}


def endpoints(question: Question) -> Mapping[str, Any]:
    """The endpoints {"amqp", "management"} of the broker on this host, or else of the stack."""
    found: Mapping[str, Any] = question.stack["endpoints"]
    return next((one for one in question.stack["brokers"] if one["amqp"]["on"] == question.host), found)


def collect(question: Question) -> dict[str, Any] | None:
    """Return {name in QUESTIONS: the API's answer}, or {"fault": sentence, "status": HTTP status or 0}.

    Each queue also has its number of "consumers", and "dead_letters": whether its messages are no tasks,
    and need no consumer. Both results also have "node", see `collect_node`, and "login" {application: see
    `login`}, and "objects", see `objects`. Of a managed broker these three are all. None on a
    host without a broker.
    """
    if not question.reaches("rabbitmq-server"):
        return None
    is_ours = question.runs("rabbitmq-server")
    broker = endpoints(question)
    end = broker["amqp"]
    amqp_address, context = (end["host"], int(end["port"])), question.context(end)
    node_and_logins = {
        # In a container the node's files come from the image and from mounts, not from this host.
        "node": {} if question.docker or not is_ours else collect_node(),
        "login": {
            one.app["name"]: login(*amqp_address, *one.login("app"), vhost=one.app["vhost"], context=context)
            for one in question.each()
        },
        "objects": objects(question),
    }
    if not is_ours:
        return node_and_logins
    api = question.management(broker["management"], "admin", TIMEOUT)
    try:
        answers = {name: api.request("GET", path) for name, path in QUESTIONS.items()}
        consumed = Counter((one["queue"]["vhost"], one["queue"]["name"]) for one in answers.pop("consumers"))
        purposes = Purposes(api, answers["queues"], [app["exchange"] for app in question.stack["apps"]])
        for queue in answers["queues"]:
            queue["consumers"] = consumed[queue["vhost"], queue["name"]]
            is_unconsumed = queue.get("messages") and not queue["consumers"]
            queue["dead_letters"] = bool(is_unconsumed and not purposes.is_for_tasks(queue))
    except ApiError as error:
        return {**node_and_logins, "fault": str(error), "status": getattr(error, "status", 0)}
    for user in answers["users"]:
        user.pop("password_hash", None)
    return {**node_and_logins, **answers}


def objects(question: Question) -> dict[str, dict[str, Any]]:
    """{application: {"queues", "policies", "bindings"} of its virtual host}, as far as the API tells them.

    All nodes have the same, so only the host of the stack's own address asks.
    """
    end = question.stack["endpoints"]["management"]
    found: dict[str, dict[str, Any]] = {}
    if not end or end["on"] != question.host:
        return found
    api = question.management(end, "monitor", TIMEOUT)
    with suppress(ApiError):
        for app in question.stack["apps"]:
            vhost = quote(app["vhost"], safe="")
            found[app["name"]] = {
                kind: api.request("GET", f"/api/{kind}/{vhost}{query}") for kind, query in OBJECTS.items()
            }
    return found


class Purposes:
    """Tells queues for tasks from those that need no consumer; `exchanges` are the applications' own."""

    def __init__(
        self, api: Management, queues: Iterable[Mapping[str, Any]], exchanges: Iterable[str]
    ) -> None:
        self._get = functools.cache(lambda path: api.request("GET", f"/api/{path}"))
        self._queues = list(queues)
        self._exchanges = {"", *exchanges}

    def is_for_tasks(self, queue: Mapping[str, Any]) -> bool:
        """False for dead letters, replies, events, streams and messages that wait for their time.

        Raises ApiError.
        """
        delays = {"x-message-ttl", "x-dead-letter-exchange"} <= set(queue.get("arguments") or ())
        if delays or queue.get("type") == "stream" or queue.get("auto_delete"):
            return False
        vhost = quote(queue["vhost"], safe="")
        settings = [one["definition"] for one in self._get(f"policies/{vhost}")]
        settings += [
            {key[2:]: value for key, value in one["arguments"].items()}
            for one in self._queues
            if one.get("arguments") and one["vhost"] == queue["vhost"] and one["name"] != queue["name"]
        ]
        dead = {one["dead-letter-exchange"] for one in settings if "dead-letter-exchange" in one}
        if "" in dead and queue["name"] in {one.get("dead-letter-routing-key") for one in settings}:
            return False
        bindings = self._get(f"bindings/{vhost}")
        own = (
            one
            for one in bindings
            if (one["destination_type"], one["destination"]) == ("queue", queue["name"])
        )
        sources = {one["source"] for one in own} - {""}
        # Celery binds each queue for tasks to an exchange, to which retried tasks are dead-lettered too.
        return bool(sources) and not sources & (dead - self._exchanges)
