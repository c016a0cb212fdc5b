"""The watcher's settings from `up`, in a file that only the watcher reads, since it has passwords."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, fields, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ..checks.finding import Finding
from ..facts.evidence.question import Question
from ..host.layout import HERE
from ..messages import hints
from ..stack.model import Stack

SERVICE = "stack-watch"
FILE = Path(HERE.configuration) / "watch.json"
STATE = Path(HERE.state) / "watch"
READY = Path(HERE.run) / SERVICE / "ready"


@dataclass(frozen=True)
class Settings:
    """The watcher's settings: the stack, its passwords, this host's name, and where alerts go.

    `notify` and `ping` are addresses, see targets.py. `program` and `option` make the commands in messages:
    `./inv restart --env shop worker`. `bind` and `port` are those of the metrics.
    """

    stack: Mapping[str, Any]
    """The document stack.json; `model` is what it says."""
    secrets: Mapping[str, str]
    host: str
    notify: tuple[str, ...] = ()
    ping: str = ""
    restart: bool = False
    program: str = "./inv"
    option: str = ""
    bind: str = "127.0.0.1"
    port: int = 9672

    @classmethod
    def read(cls, path: Path = FILE) -> Settings:
        """The settings in a file. Raises OSError, and ValueError for a file that is not one of settings."""
        document = json.loads(path.read_text(encoding="utf-8"))
        known = {field.name for field in fields(cls)}
        if not isinstance(document, dict) or not {"stack", "secrets", "host"} <= document.keys() <= known:
            raise ValueError(f"`{path}` has no settings of the watcher")
        return cls(**{**document, "notify": tuple(document.get("notify", ()))})

    @cached_property
    def model(self) -> Stack:
        """The stack's model, parsed from `stack`. Raises ValueError."""
        return Stack.from_data(self.stack)

    @property
    def question(self) -> Question:
        """The input for the collectors of evidence; a password that this host does not need is empty."""
        names = {account.secret for account in self.model.accounts.values()}
        names |= {app.account.secret for app in self.model.apps}
        return Question(self.model, {**dict.fromkeys(names, ""), **self.secrets}, self.host)

    @property
    def services(self) -> list[str]:
        """The services that the watcher looks at: all of this host but itself."""
        return [name for name in self.question.services if name != SERVICE]

    def with_own_commands(self, findings: Iterable[Finding]) -> list[Finding]:
        """Rewrite the findings' commands as a user of this environment types them, as with `--env shop`."""
        return [
            replace(
                finding,
                command=hints.with_environment_option(finding.command, self.option).replace(
                    "./inv ", f"{self.program} "
                ),
            )
            for finding in findings
        ]
