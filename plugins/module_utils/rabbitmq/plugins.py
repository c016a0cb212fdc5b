"""Enables the plugins that are declared or in RabbitMQ's file, and disables all others, without a restart.

`rabbitmq-plugins set` changes both the file of enabled plugins and the running node. It also lists the
plugins on which the declared ones depend. These are recorded in the ledger, and later runs compare the record
with the plugins that the management API lists.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..host import files
from ..host.layout import SUDO
from ..placement import erlang_list
from ..records.ledger import Entry
from .broker import Broker, BrokerError

PREFIX = "rabbitmq_"
API = "rabbitmq_management"
# An Erlang application of every node that is not a plugin.
PRELAUNCH = "rabbitmq_prelaunch"
NODES = "/api/nodes?columns=name,applications"
# Seconds after which the API surely lists the plugins that run; a node reports them every five.
API_DELAY = 20
CONFIGURED = "The following plugins have been configured:"
NOT_FOUND = re.compile(r"plugins were not found: *([\w, ]+)")
# The tool's messages when the node runs these plugins already.
UNCHANGED = ("Plugin configuration unchanged", "nothing to do.")


def names(nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the running plugins, with their dependencies, from the API's answer to ``NODES``.

    [] when the API's own plugin is not listed, since the node was still starting then.
    """
    running = {str(application["name"]) for node in nodes for application in node.get("applications") or []}
    return _plugins(running) if API in running else []


def _plugins(applications: Iterable[str]) -> list[str]:
    return sorted({name for name in applications if name.startswith(PREFIX)} - {PRELAUNCH})


def disabled(before: Sequence[str], now: Sequence[str]) -> list[str]:
    """Return a description of each plugin that was disabled; [] when the running ones are unknown."""
    return [f"plugin `{name}` is off" for name in sorted(set(before) - set(now))] if now else []


def added_plugins(file: Path | str, declared: Iterable[str]) -> list[str]:
    """Return the plugins that somebody has enabled in the node's `file`, beside the declared ones."""
    return sorted(erlang_list.names(files.text_or_empty(Path(file))) - {*declared})


class Plugins:
    """The plugins of a node: ``declared`` are those to enable, ``file`` is the list of enabled plugins."""

    def __init__(self, broker: Broker, declared: Sequence[str], file: str) -> None:
        self.broker = broker
        self.declared = sorted(set(declared))
        self.file = Path(file)

    def running(self) -> list[str]:
        """Return the running plugins, with their dependencies. Raises BrokerError."""
        return names(self.broker.get(NODES))

    def differences(self, running: Sequence[str], known: Entry | None) -> list[str]:
        """Describe each plugin that was disabled since the last run, by comparing the ``running`` plugins
        with that run's ledger entry ``known``.
        """
        return disabled(self._before(known), running)

    def converge(self, known: Entry | None) -> tuple[list[str], list[str]]:
        """Enable and disable plugins as declared; ``known`` is the last run's ledger entry for them. Returns
        (descriptions of the changes, the running plugins).

        Without a ledger entry nothing is done, and both are []: a new node runs the plugins in its file. The
        tool takes seconds, so it is also left out when nobody used it since the last run. Raises BrokerError
        when a declared plugin does not exist.
        """
        if known is None:
            return [], []
        running = self.running()
        before = self._before(known)
        # The first run records no running plugins; the file, which the tool writes too, is as declared then.
        if self._is_old() and (running == before or (not before and set(self.declared) <= set(running))):
            return [], running
        changes = self.differences(running, known)
        is_changed, running = self.set()
        # The differences have names only if the API lists the plugins and the ledger has a record to compare.
        return (changes or ["plugins"]) if is_changed else [], running

    def _is_old(self) -> bool:
        """Whether the file of enabled plugins was changed long enough ago for the API to show the change."""
        status = files.status(self.file)
        return status is not None and time.time() - status.st_mtime > API_DELAY

    def _before(self, known: Entry | None) -> list[str]:
        return list(known["running"]) if known and known["declared"] == self.declared else []

    def set(self) -> tuple[bool, list[str]]:
        """Make the node run the declared and added plugins; returns (whether any changed, running ones)."""
        content = files.read(self.file)
        status = files.status(self.file)
        said = self._set(added_plugins(self.file, self.declared))
        if content is not None and status is not None:
            # The tool changes the file's line breaks and its owner: restore both.
            files.write(self.file, content, status.st_mode & 0o7777, status.st_uid, status.st_gid)
        listed = re.findall(r"^ +(\w+)$", said.partition(CONFIGURED)[2], re.M)
        return not any(words in said for words in UNCHANGED), _plugins(listed)

    def _set(self, added: Sequence[str]) -> str:
        try:
            return self.broker.tool("rabbitmq-plugins", "set", *self.declared, *added)
        except BrokerError as error:
            missing = NOT_FOUND.search(" ".join(error.log))
            if not missing:
                raise
            # The node itself passes over such a name in its file.
            if unknown := {*re.findall(r"\w+", missing[1])} & {*added}:
                return self._set([name for name in added if name not in unknown])
            message = f"plugin `{missing[1].strip()}` is declared, but RabbitMQ has no plugin of that name"
            raise BrokerError(message, f"{SUDO}rabbitmq-plugins list --minimal") from error
