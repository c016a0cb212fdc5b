"""Finds the address at which a web server of `dev` listens, whichever way its command chose the port."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress

from ansible_collections.rabbitry.stack.plugins.module_utils.host import ports, processes
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError

from rabbitry.dev.processes import Process

ANY = ("0.0.0.0", "::", "*")


def address(pid: int, preferred: str = "") -> str:
    """The URL of a port on which a process or one of its children listens, "" if there is none."""
    family = processes.family(pid, processes.table())
    own = [listener for listener in ports.listeners() if listener["pid"] in family]
    if not own:
        return ""
    first = min(own, key=lambda listener: str(listener["port"]) != preferred)
    host = "127.0.0.1" if first["address"] in ANY else first["address"]
    return f"http://{f'[{host}]' if ':' in host else host}:{first['port']}/"


class WebPages:
    """Follows the web servers among the processes of one start until each listens or has ended."""

    def __init__(self, started: Sequence[Process]) -> None:
        self._waiting = [process for process in started if process.command.kind in ("web", "program")]
        self.urls: dict[str, str] = {}
        self._began = self._look = time.monotonic()

    def news(self) -> Iterator[str]:
        """A line for each web server that has begun to listen."""
        if (now := time.monotonic()) < self._look:
            return
        # A program may never listen, so the looks get rarer.
        self._look = now + (now - self._began) / 5
        for process in [process for process in self._waiting if process.code is None]:
            with suppress(OSError, HintedError):
                if url := address(process.pid, process.command.variables.get("PORT", "")):
                    self._waiting.remove(process)
                    if process.command.kind == "web":
                        self.urls[process.command.name] = url
                    yield f"`{process.command.name}` is at {url}"
