"""Reads and changes the definitions of this host's RabbitMQ by `rabbitmqctl`, which needs no login."""

from __future__ import annotations

import json
import os
import re
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from ..host import programs
from ..host.layout import SUDO
from . import epmd
from .broker import Broker, BrokerError, Run
from .exported import whole
from .management_api import Management
from .objects import Fields

# The command that does what a DELETE of /api/KIND/{0}/{1}/{2} does.
DELETIONS = {
    "users": ("delete_user", "--", "{0}"),
    "user-limits": ("clear_user_limits", "--", "{0}", "{1}"),
    "vhost-limits": ("clear_vhost_limits", "--vhost={0}"),
    "permissions": ("clear_permissions", "--vhost={0}", "--", "{1}"),
    "topic-permissions": ("clear_topic_permissions", "--vhost={0}", "--", "{1}"),
    "policies": ("clear_policy", "--vhost={0}", "--", "{1}"),
    "operator-policies": ("clear_operator_policy", "--vhost={0}", "--", "{1}"),
    "parameters": ("clear_parameter", "--vhost={1}", "--", "{0}", "{2}"),
}
# Debian's rabbitmqctl hands its arguments to a shell, which would expand these.
EXPANDED = re.compile(r"[$`\\\n]")
# RabbitMQ 3.10 cannot export the checksum of the file that it has loaded, which is a global parameter.
EXPORT = "maps:remove(global_parameters, rabbit_definitions:all_definitions())."
EXCHANGE = ("name", "type", "durable", "auto_delete", "internal", "arguments")


def needs_administrator(what: str) -> BrokerError:
    """The error for `what`, which only the management API can do."""
    return BrokerError(
        f"{what} needs an administrator of RabbitMQ, and `rabbitmq_admin_user` is empty",
        "add a user with `tags: [administrator]` to rabbitmq_users, and name it in rabbitmq_admin_user",
    )


class BrokerWithoutLogin(Broker):
    """A Broker for definitions that have no administrator. It cannot look into queues, and so deletes none.

    `document` is the node's file of the `declared` definitions; files to import get its place and owner.
    """

    def __init__(self, url: str, run: Run, rabbitmqctl: str, declared: Fields, document: str) -> None:
        # No request is sent: the URL and the name are for hints.
        super().__init__(Management(url, "", ""), "ADMINISTRATOR", run, rabbitmqctl)
        self._declared, self._document = declared, Path(document)
        self._done: set[tuple[str, ...]] = set()

    def read(self, seconds: float) -> Fields:
        """Return the exported definitions. Raises BrokerError if the node does not run after `seconds`."""
        # Without an epmd, rabbitmqctl would start one that listens on every address.
        if not (programs.find(self._rabbitmqctl) and epmd.has_node(epmd.ADDRESS)):
            raise BrokerError("RabbitMQ does not run", f"{SUDO}rabbitmq-diagnostics status")
        try:
            exported: Fields = self._json("export_definitions", "-")
        except BrokerError:
            if seconds:
                self.ctl("await_startup", "--timeout", str(int(seconds)))
            exported = self._json("--formatter=json", "eval", EXPORT)["value"]
        return whole(exported, self._exchanges_beside(exported))

    def _exchanges_beside(self, exported: Fields) -> list[Fields]:
        """List the exchanges of each vhost that lacks a declared one: the export leaves internal ones out."""
        known = {(exchange["vhost"], exchange["name"]) for exchange in exported["exchanges"]}
        declared = {(exchange["vhost"], exchange["name"]) for exchange in self._declared["exchanges"]}
        vhosts = {vhost for vhost, _ in declared - known} & {vhost["name"] for vhost in exported["vhosts"]}
        return [
            {**exchange, "vhost": vhost, "arguments": {key: value for key, _, value in exchange["arguments"]}}
            for vhost in sorted(vhosts)
            for exchange in self._json("list_exchanges", f"--vhost={vhost}", "--formatter=json", *EXCHANGE)
        ]

    def refuse_other_cluster(self, nodes: Sequence[str]) -> None:
        """Raise BrokerError unless all `nodes` are in this node's cluster, which forms at the first boot."""
        members = self._json("cluster_status", "--formatter=json")["disk_nodes"]
        if missing := [node for node in nodes if node not in members]:
            message = f"the node `{missing[0]}` of `rabbitmq_cluster_nodes` is not in this node's cluster"
            raise BrokerError(message, f"{SUDO}rabbitmqctl cluster_status")

    def load(self, parts: Fields) -> None:
        """Import a part of a definitions document, which adds to what the broker has. Raises BrokerError."""
        if not parts:
            return
        # A file, because the hashes of passwords are secret and rabbitmqctl 4.0 hangs on standard input.
        owner = self._document.stat()
        with tempfile.NamedTemporaryFile("w", dir=self._document.parent, suffix=".json") as file:
            os.fchown(file.fileno(), owner.st_uid, owner.st_gid)
            os.fchmod(file.fileno(), 0o640)
            json.dump(parts, file)
            file.flush()
            self.import_document(file.name)

    def connections(self) -> list[Fields]:
        """Return the open connections of all nodes; the name of each is its Erlang process."""
        # As JSON, a process has a form that `close_connection` does not take.
        listed = self.ctl("list_connections", "pid", "user", "vhost")
        rows = re.findall(r"(?m)^(<.*>)\t(.*)\t(.*)$", listed)
        return [{"name": name, "user": user, "vhost": vhost} for name, user, vhost in rows]

    def close_connection(self, connection: str) -> None:
        """Close the connection with this name. Raises BrokerError."""
        self.ctl("close_connection", connection, "its user's rights have changed")

    def _request(self, method: str, path: str, body: Any = None) -> Any:
        kind, *names = map(unquote, path.split("/")[2:])
        if method == "DELETE" and kind in DELETIONS:
            words = tuple(word.format(*names) for word in DELETIONS[kind])
        elif method == "PUT" and kind == "vhosts":
            queue_type = f"--default-queue-type={body['default_queue_type']}"
            words = ("update_vhost_metadata", queue_type, "--", names[0])
        else:
            raise needs_administrator(f"`{method} {path}`")
        # One command clears all limits of a vhost, and fails when it has none.
        if words not in self._done:
            self._done.add(words)
            self.ctl(*words)

    def tool(self, name: str, *words: str) -> str:
        """Run a tool and return its output. Raises BrokerError, also for a name that a shell would expand."""
        if special := next(filter(EXPANDED.search, words), ""):
            raise needs_administrator(f"`{name} {words[1]}` for {special!r}")
        return super().tool(name, *words)

    def _json(self, *words: str) -> Any:
        output = self.ctl(*words)
        # Erlang may print warnings first, as about the locale.
        start = re.search(r"^[{\[]", output, re.M)
        try:
            return json.JSONDecoder().raw_decode(output, start.start() if start else 0)[0]
        except ValueError:
            message = f"`rabbitmqctl {words[0]}` did not print JSON"
            raise BrokerError(message, f"{SUDO}rabbitmq-diagnostics status") from None
