"""Collect what one call of a module changes, and do it unless only asked what would change."""

from __future__ import annotations

import hashlib
import re
import socket
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from ..messages.masking import WORDS
from ..stack.groups import APPLICATION, PROGRAMS

# Somebody may have written a password into a file that holds none when it is as declared.
SECRET_LINE = re.compile(rf"^(\s*(?:user\s+\S+|\S*(?:{WORDS}))[ \t=:]).*$", re.I | re.M)
# The services of `stack_programs`, and their command in each supervisor's file: it may hold a token.
USERS_SERVICE = "stack-program"
COMMAND = re.compile(r"^(ExecStart=|command ?= ?).*$|(<key>ProgramArguments</key>)(?s:.*?)</array>", re.M)
# Characters of the longest text in a diff, about as many as Ansible's own modules show.
LONGEST = 100_000
# {role: what it has put on a host, where the role's name does not say that}
PARTS = {
    APPLICATION: "releases and configuration",
    "celery_worker": "workers and programs",
    "celery_beat": "beat",
    "watch": "the watcher",
    "backup": "the service for daily backups",
    "monitoring": "Prometheus",
}


@dataclass(kw_only=True)
class Changes:
    """Makes and records the changes of one call of an Ansible module; with check=True it only records them.
    `names` lists the things that differed, and `diff` shows how, in Ansible's format.
    """

    check: bool = False
    names: list[str] = field(default_factory=list)
    diff: list[dict[str, str]] = field(default_factory=list)

    def make(self, name: str, before: str, after: str, act: Callable[[], object]) -> None:
        """Record that `name` changes from `before` to `after`, and call `act` to do it, except in
        check mode.
        """
        if name not in self.names:
            self.names.append(name)
        if USERS_SERVICE in name:
            before, after = (COMMAND.sub(_digest, text) for text in (before, after))
        texts = {"before": without_passwords(before), "after": without_passwords(after)}
        self.diff.append({"before_header": name, "after_header": name, **texts})
        if not self.check:
            act()


def without_passwords(text: str) -> str:
    """The text with the values hidden on lines that seem to set a password. A very long text is replaced by a
    note with its size.
    """
    if len(text) > LONGEST:
        return f"({len(text)} characters, not shown)\n"
    return SECRET_LINE.sub(r"\1(secret, not shown)", text)


def _digest(command: re.Match[str]) -> str:
    """The text that replaces a user's command in a diff: a short hash, which shows only that it changed."""
    digest = hashlib.sha256(command[0].encode()).hexdigest()[:6]
    return f"{command[1] or command[2]}(command {digest}, not shown)"


def removal(owner: str, names: Sequence[str], check: bool = False) -> list[str]:
    """The line for the user that names what is removed of the ledger `owner`; [] without `names`."""
    verb = "would remove" if check else "removed"
    return [f"{_whose(owner)} on {socket.gethostname()}: {verb} {', '.join(names)}"] if names else []


def coming_removal(owners: Sequence[str], host: str, services: Sequence[str] = ()) -> list[str]:
    """The sentences that announce the removal of the ledgers `owners`, one for each application, and of
    single `services`.
    """
    parts = {"the services": list(services)} if services else {}
    for owner in owners:
        parts.setdefault(_whose(owner), []).append(PARTS.get(role := owner.partition("-")[0], role))
    return [
        f"`up` removes what the inventory no longer has of {whose} on {host}: {', '.join(names)}"
        for whose, names in parts.items()
    ]


def _whose(owner: str) -> str:
    role, _, app = owner.partition("-")
    unnamed = "the stack's application" if role in (APPLICATION, *PROGRAMS) else "the stack"
    return f"`{app}`" if app else unnamed
