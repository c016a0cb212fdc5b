"""Reads and changes the definitions of a running RabbitMQ, by its management API and its own tools."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import PurePath
from typing import Any
from urllib.parse import quote

from ..host.layout import SUDO
from ..messages.errors import HintedError
from .definitions import Change, conflict, conflicts, selection
from .management_api import ApiError, Management, ManagementError, Unreachable, Untrusted, api_path
from .objects import LIMITS, Fields, Identity, identity

LOG_LINES = 30
NODES = "/api/nodes?columns=name,running"
# Without statistics the API lists a connection at once.
CONNECTIONS = "/api/connections?disable_stats=true"
# What a tool prints when its connection timed out although the node runs, and how often it is then started.
# A cluster's node gives each step of a handshake two seconds, which a tool on a busy host can miss.
BUSY, TOOL_ATTEMPTS = ("up, 'rabbit' application running", "succeeded but Erlang distribution failed"), 3
# The stack's variables that are not called after the kind of their objects.
VARIABLES = {"queues": "stack_extra_queues", "permissions": "stack_users", "topic_permissions": "stack_users"}
# How many virtual hosts or queues one request makes. A busy broker needs up to a second for each.
PORTION = 20

Run = Callable[[list[str]], tuple[int, str, str]]


class BrokerError(HintedError):
    """The broker cannot be read or changed."""


class LoginRefused(BrokerError):
    """The declared administrator cannot log in."""


class Invalid(BrokerError):
    """The broker has refused what a request contains, for the `reason`."""

    reason = ""


class Broker:
    """Reads and changes a running RabbitMQ by its management API and command-line tools. ``run`` starts a
    command and returns its status, output and errors.
    """

    def __init__(self, api: Management, username: str, run: Run, rabbitmqctl: str) -> None:
        self.api = api
        self.username = username
        self._run = run
        self._rabbitmqctl = rabbitmqctl

    @classmethod
    def of(cls, params: dict[str, Any], run: Run) -> Broker:
        """Build a Broker from a module's parameters (URL, administrator and definitions);
        ``run`` runs its command-line tools. Raises BrokerError.
        """
        user = params["username"]
        password = administrator_password(params["definitions"], user)
        return cls(Management(params["url"], user, password), user, run, params["rabbitmqctl"])

    def read(self, seconds: float) -> Fields:
        """Return the exported definitions once the API is ready. Raises BrokerError after ``seconds``."""
        try:
            try:
                return self.api.wait(seconds)
            except Untrusted:
                # Files that were replaced are read within two minutes, or now.
                self.ctl("eval", "ssl:clear_pem_cache().")
                return self.api.wait(seconds)
        except Unreachable as error:
            message = f"RabbitMQ's management API does not answer: {error}"
            raise BrokerError(message, f"{SUDO}rabbitmq-diagnostics status") from error
        except ManagementError as error:
            if error.status != 401:
                raise self._refused(error) from error
            command = f"{SUDO}rabbitmqctl authenticate_user {shlex.quote(self.username)}"
            message = f"user `{self.username}` cannot log in to {self.api.url}: {error}"
            raise LoginRefused(message, command) from error

    def read_after_start(self, seconds: float) -> Fields:
        """Return the exported definitions of a node that may still be starting.

        While a node starts, the API refuses all logins until the users are loaded.
        """
        try:
            return self.read(seconds)
        except LoginRefused:
            self.ctl("await_startup", "--timeout", str(int(seconds)))
            return self.read(seconds)

    def import_document(self, path: str) -> None:
        """Import a definitions document by rabbitmqctl, which needs no login."""
        self.ctl("import_definitions", path)

    def send(self, declared: Fields, changes: list[Change]) -> None:
        """Make the ``changes`` in the broker: import the changed part of the ``declared`` definitions, and
        send single API requests for what an import cannot do, such as deletions.
        """
        for change in changes:
            if change.kind == "parameters" and change.after is None and change.before:
                for limit in change.before["value"]:
                    self.delete(api_path("vhost-limits", change.identity[0], limit))
        parts = selection(declared, changes)
        # The broker checks a document against the present limits, so new limits are loaded first.
        limits = [parameter for parameter in parts.get("parameters", []) if parameter["component"] == LIMITS]
        try:
            if limits:
                self.load({"vhosts": parts.get("vhosts", []), "parameters": limits})
            self.load(parts)
        except Invalid:
            self._name_invalid(declared, changes)
            raise
        for change in changes:
            name = change.identity[0]
            if change.kind == "vhosts" and change.before and change.after:
                self._request("PUT", api_path("vhosts", name), change.after)
            elif change.kind == "bindings" and change.after is None:
                for path in binding_paths(self, change.identity):
                    self.delete(path)
            elif change.kind == "users" and change.after is None:
                self.delete(api_path("users", name))
            elif change.kind == "users" and change.before and change.after:
                # A document can add limits to a user, but not remove any.
                for limit in change.before["limits"].keys() - change.after["limits"].keys():
                    self.delete(api_path("user-limits", name, limit))
        self.disconnect(changes)

    def _name_invalid(self, declared: Fields, changes: list[Change]) -> None:
        """Import the objects one by one, and raise Invalid with the name of the first that is refused."""
        for change in changes:
            try:
                self.load(selection(declared, [change]))
            except Invalid as error:
                variable = VARIABLES.get(change.kind, f"stack_{change.kind}")
                message = f"RabbitMQ at {self.api.url} refuses the {change}: {error.reason}"
                raise Invalid(message, f"correct its entry in `{variable}` in your group_vars") from error

    def disconnect(self, changes: Iterable[Change]) -> None:
        """Close the connections from which the ``changes``, which are made, have taken a right. RabbitMQ
        checks the rights of a consumer only when it begins.
        """
        losers = {change.identity[:2] for change in changes if _takes_rights(change)}
        for client in self.connections() if losers else ():
            if losers & {(client["user"],), (client["vhost"], client["user"])}:
                try:
                    self.close_connection(client["name"])
                except BrokerError:
                    # It may have ended by itself.
                    if client["name"] in [other["name"] for other in self.connections()]:
                        raise

    def connections(self) -> list[Fields]:
        """Return the open connections of all nodes, each with `name`, `user` and `vhost`."""
        return list(self.get(CONNECTIONS))

    def close_connection(self, connection: str) -> None:
        """Close the connection with this name. Raises BrokerError."""
        self.delete(f"{api_path('connections', connection)}?disable_stats=true")

    def refuse_conflicts(
        self, changes: list[Change], exported: Fields, stay: Mapping[Identity, str] | None = None
    ) -> None:
        """Raise BrokerError, which lists them, if the broker with the ``exported`` definitions cannot make
        some of the ``changes``. ``stay`` has the reasons why queues cannot be replaced instead.

        ``stay`` is ``{queue: why it is not replaced}``, see `renewal.py`.
        """
        version = str(exported.get("rabbitmq_version", ""))
        refusals = [
            conflict(change, self.api.url, self.username, version, (stay or {}).get(change.identity, ""))
            for change in conflicts(changes, version)
        ]
        if refusals:
            message, hint = refusals[0]
            more = f" (and {len(refusals) - 1} more)" if len(refusals) > 1 else ""
            faults = [{"message": text, "hint": command} for text, command in refusals]
            raise BrokerError(message + more, hint, faults=faults)

    def load(self, parts: Fields) -> None:
        """Import a part of a definitions document, which adds to what the broker has. Raises BrokerError."""
        if not parts:
            return
        for portion in _portions(parts):
            self._request("POST", "/api/definitions", portion)
        queues, bindings = parts.get("queues") or [], parts.get("bindings") or []
        if (queues or bindings) and not all(node.get("running") for node in self.get(NODES)):
            # While a node is down, RabbitMQ 3.10 and 3.11 silently skip a document's queues and bindings.
            for queue in queues:
                properties = {key: queue[key] for key in ("durable", "auto_delete", "arguments")}
                self.put(api_path("queues", queue["vhost"], queue["name"]), properties)
            for binding in bindings:
                properties = {key: binding[key] for key in ("routing_key", "arguments")}
                self._request("POST", _between(identity("bindings", binding)), properties)

    def get(self, path: str) -> Any:
        """Send a GET request and return the answer. Raises BrokerError."""
        return self._request("GET", path)

    def put(self, path: str, body: Any) -> None:
        """Send a PUT request. Raises BrokerError."""
        self._request("PUT", path, body)

    def delete(self, path: str) -> None:
        """Send a DELETE request. Raises BrokerError."""
        self._request("DELETE", path)

    def _request(self, method: str, path: str, body: Any = None) -> Any:
        try:
            return self.api.request(method, path, body)
        except ApiError as error:
            raise self._refused(error) from error

    def tool(self, name: str, *words: str) -> str:
        """Run a tool from the directory of ``rabbitmqctl`` and return its output. Raises BrokerError."""
        control = PurePath(self._rabbitmqctl)
        path = control if name == "rabbitmqctl" else control.with_name(name)
        for _ in range(TOOL_ATTEMPTS):
            status, output, errors = self._run([str(path), *words])
            if not status or not any(words in output + errors for words in BUSY):
                break
        self.api.close()
        if status:
            log = [line for line in (output + errors).splitlines() if line.strip()][-LOG_LINES:]
            message = f"`{name} {next(word for word in words if word[0] != '-')}` exited with status {status}"
            if log[-1:] == ["badarg"] or ":no_exists" in output + errors:
                hint = (
                    "./inv restart rabbitmq-server   # its internal database has crashed, for example "
                    "after a full disk"
                )
                raise BrokerError(message, hint, log)
            raise BrokerError(message, f"{SUDO}rabbitmq-diagnostics status", log)
        return output

    def ctl(self, *words: str) -> str:
        """Run ``rabbitmqctl --quiet`` and return its output. Raises BrokerError."""
        return self.tool("rabbitmqctl", "--quiet", *words)

    def _refused(self, error: Exception) -> BrokerError:
        message = f"RabbitMQ at {self.api.url} refused a request of user `{self.username}`: {error}"
        is_about_rights = isinstance(error, ManagementError) and error.status in (401, 403)
        hint = f"{SUDO}rabbitmqctl list_users" if is_about_rights else f"{SUDO}rabbitmq-diagnostics log_tail"
        if not (isinstance(error, ManagementError) and error.status == 400):
            return BrokerError(" ".join(message.split()), hint)
        invalid = Invalid(" ".join(message.split()), hint)
        invalid.reason = " ".join(error.reason.split())
        return invalid


def _portions(parts: Fields) -> Iterator[Fields]:
    """Split a definitions document into requests that end before the time-out, in an order that works."""
    rest = dict(parts)
    vhosts, queues = (parts.get(kind, []) for kind in ("vhosts", "queues"))
    if len(vhosts) > PORTION:
        del rest["vhosts"]
        yield from ({"vhosts": vhosts[at : at + PORTION]} for at in range(0, len(vhosts), PORTION))
    if len(queues) > PORTION:
        yield {kind: entries for kind, entries in rest.items() if kind not in ("queues", "bindings")}
        yield from ({"queues": queues[at : at + PORTION]} for at in range(0, len(queues), PORTION))
        rest = {"bindings": parts.get("bindings", [])}
    yield rest


def _takes_rights(change: Change) -> bool:
    """Whether a change may forbid a user something. Of two patterns, only those for all and for nothing can
    be compared.
    """
    before, after = change.before, change.after
    if change.kind == "users":
        return before is not None and (after is None or not {*before["tags"]} <= {*after["tags"]})
    if change.kind == "topic_permissions":
        # Without one, a user may use every routing key.
        before = before or {"write": ".*", "read": ".*"}
    elif change.kind != "permissions" or before is None:
        return False
    return after is None or any(
        before[right] not in (after[right], "", "^$") and after[right] != ".*" for right in after
    )


def binding_paths(broker: Broker, binding: Identity) -> list[str]:
    """Return the management API's paths for deleting the broker's bindings that match the identity
    ``binding`` (vhost, source, destination, routing key, arguments); [] when there is none.
    """
    between = _between(binding)
    key, arguments = binding[4], json.loads(binding[5])
    return [
        f"{between}/{quote(found['properties_key'], safe='')}"
        for found in broker.get(between)
        if found["routing_key"] == key and found["arguments"] == arguments
    ]


def _between(binding: Identity) -> str:
    """The API's path of all bindings that have the source and the destination of this one."""
    vhost, source, to, destination = binding[:4]
    return api_path("bindings", vhost, "e", source, to[0], destination)


def administrator_password(declared: Fields, username: str) -> str:
    """Return the declared password of an administrator. Raises BrokerError when ``username`` is not one."""
    users: list[dict[str, Any]] = [user for user in declared.get("users") or [] if user["name"] == username]
    if not users or "administrator" not in (users[0].get("tags") or []):
        fault = "has no tag `administrator`" if users else "is not among the declared users"
        raise BrokerError(f"user `{username}` {fault}, so the definitions cannot be compared")
    if not users[0].get("password"):
        raise BrokerError(f"user `{username}` has no `password`, so the definitions cannot be compared")
    return str(users[0]["password"])
