"""What a user keeps in the broker and in Redis of a host, which no new version may lose."""

from __future__ import annotations

import json
import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support import application
from tests.support.hosts import Host
from tests.support.wait import wait_until

HOLDINGS = Path(__file__).parents[1] / "holdings.py"


@dataclass
class Data:
    """`state` is the environment's folder on the host; `result` is the id of a result in Redis."""

    host: Host
    state: str
    result: str = ""

    def fill(self) -> None:
        """Leave messages, accounts, a policy, a result and a key."""
        self.result = self._holdings("fill")["result"]
        wait_until(lambda: self.messages() == 3, 60, "the messages are in their queue", 1)
        self.redis("SET", "kept", "by the user")

    def spoil(self) -> None:
        """Change what a backup can bring back."""
        self.redis("SET", "kept", "by nobody")
        self.host.run("rabbitmqctl -q set_permissions -p ledger ann none none none")

    def look(self) -> dict[str, Any]:
        """What is there of what `fill` left."""
        kept = {"messages": self.messages(), "kept": self.redis("GET", "kept")}
        return {**self._holdings("look", self.result), **kept}

    def messages(self) -> int:
        """How many messages the user's queue has."""
        return int(self._holdings("count")["messages"])

    def redis(self, *command: str) -> str:
        """What Redis answers to a command."""
        words = ["redis-cli", "--no-auth-warning", *command]
        return self._knowing("REDISCLI_AUTH", "redis", words).strip()

    def _holdings(self, *words: str) -> dict[str, Any]:
        self.host.write("/run/holdings.py", HOLDINGS.read_text(encoding="utf-8"))
        command = application.command("python", "/run/holdings.py", *words)
        said = self._knowing("ADMIN_PASSWORD", "admin", command)
        return dict(json.loads(said.splitlines()[-1]))

    def _knowing(self, variable: str, secret: str, command: Sequence[str]) -> str:
        """What a command says that finds a password in a variable, which is filled inside the host only."""
        file = shlex.quote(f"{self.state}/secrets/{secret}")
        line = f'export {variable}="$(cat {file})" && exec "$@"'
        return self.host.run(["sh", "-c", line, "sh", *command], seconds=90).out
