"""The events of a running playbook, parsed from the JSON lines of plugins/callback/events.py."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import essentials

from rabbitry.errors import Fault, Kind, not_reached, paging

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import Judged

Status = Literal["ok", "changed", "failed", "skipped", "unreachable"]


@dataclass(frozen=True)
class Play:
    """The start of a play. If its hosts come `in_turn` (Ansible's `serial`), there is one for each batch."""

    name: str
    in_turn: bool = False
    is_dry: bool = False
    """Whether it runs in check mode, and so changes nothing."""
    is_inner: bool = False
    """Whether it is Rabbitry's own bookkeeping, which is printed only on request or if it fails."""
    outcome: str = ""
    """What its success means, if that is not the number of its changes."""


@dataclass(frozen=True)
class Task:
    name: str


@dataclass(frozen=True)
class Result:
    """The result of a task on a host.

    Some modules report several `faults` at once; `notes` are warnings, which do not fail the task.
    `remarks` say what the run is about to do. `kind` is the task's variable `rabbitry_fault_kind`. The last
    three fields are results of the module `rollout`.
    """

    host: str
    task: str
    status: Status
    seconds: float
    msg: str
    hint: str
    log: tuple[str, ...]
    faults: tuple[Fault, ...]
    notes: tuple[Fault, ...] = ()
    remarks: Sequence[str] = ()
    kind: Kind = ""
    switched: str = ""
    judged: Mapping[str, Judged] = field(default_factory=dict)
    failed_before: Sequence[str] = ()

    @property
    def is_bad(self) -> bool:
        return self.status in ("failed", "unreachable")

    def explain(self) -> tuple[Fault, ...]:
        """Return the faults to show for a failed task. A module that gives a hint names the host itself;
        other messages get the host's name here.
        """
        if self.faults:
            return self.faults
        if self.hint:
            return (Fault(self.msg, self.hint, self.log),)
        if self.status == "unreachable":
            return (not_reached(self.host, self.msg, log=self.log),)
        message = f"`{self.task}` failed on {self.host}: {self.msg.strip()}"
        return (Fault(message, "", self.log, kind=self.kind, host=self.host),)


@dataclass(frozen=True)
class Answers:
    """The last event of a playbook, also of a failed one. It has the data that the playbook returns to its
    command, by host or application.
    """

    by_name: Mapping[str, Any]


@dataclass(frozen=True)
class Logins:
    """The answer of the playbook `logins`: for each host the results `access` and `login` of its action."""

    hosts: Sequence[Mapping[str, Any]] = field(repr=False)


@dataclass(frozen=True)
class Waiting:
    """A host says what it is waiting for. This event comes from another thread, while a task runs."""

    host: str
    text: str


Event = Play | Task | Result | Answers | Logins | Waiting


def parse(line: str) -> Event | None:
    """The event in a line of JSON; None for an unknown one."""
    data: dict[str, Any] = json.loads(line)
    match data.pop("event"):
        case "play":
            return Play(data["name"], data["in_turn"], is_inner=data["inner"], outcome=data["outcome"])
        case "task":
            return Task(data["name"])
        case "result":
            return result_of(data)
        case "logins":
            return Logins(data["hosts"])
        case "stats":
            return Answers(data["answers"])
    return None


def result_of(data: Mapping[str, Any]) -> Result:
    """The Result with these fields, as JSON has them."""
    lists = {name: tuple(map(Fault.from_dict, data.get(name, ()))) for name in ("faults", "notes")}
    return Result(**{**data, **lists, "log": tuple(data["log"])})


def faults(results: Iterable[Result]) -> list[Fault]:
    """The faults of all failed results in their order, without duplicates."""
    return list(dict.fromkeys(fault for result in results if result.is_bad for fault in result.explain()))


def beside_log(fault: Fault, log: Path) -> Fault:
    """A fault with only its essential lines, which refers to the `log` of its run for the rest."""
    lines = essentials(fault.log)
    if len(lines) < len(fault.log):
        lines.append(f"all {len(fault.log):,} lines are in {log}")
    return replace(fault, hint=fault.hint or paging(log), log=tuple(lines))


def notes(results: Iterable[Result]) -> list[Fault]:
    """The warnings of all results. One that several hosts have, each with its own name in it, comes once."""
    alike: dict[tuple[object, ...], dict[Fault, str]] = {}
    for result in results:
        name = re.compile(rf"(?<![\w.-]){re.escape(result.host)}(?![\w-]|\.\w)")
        for note in result.notes:
            # A warning about one host may come from all.
            if not any(note in hosts for hosts in alike.values()):
                texts = (note.message, note.hint, *note.log)
                alike.setdefault(tuple(name.sub("\0", text) for text in texts), {})[note] = result.host
    return [_for_all(hosts) for hosts in alike.values()]


class Unprinted:
    """The warnings that a command's runs have brought, and that it has not printed."""

    def __init__(self) -> None:
        self._results: list[Result] = []
        self._added: list[Fault] = []
        self._printed: set[object] = set()

    def hear(self, event: Event) -> None:
        if isinstance(event, Result) and event.notes:
            self._results.append(event)

    def add(self, warnings: Iterable[Fault]) -> None:
        """Keep warnings that the command has found itself."""
        self._added += warnings

    def drop(self, note: Fault) -> None:
        """Leave out a warning that was printed, and others about its subject."""
        self._printed.add(note.subject or note.message)

    def take(self) -> list[Fault]:
        """Return the warnings, one for each subject, and begin anew."""
        found = {note.subject or note.message: note for note in (*notes(self._results), *self._added)}
        left = [note for key, note in found.items() if key not in self._printed]
        self._results, self._added, self._printed = [], [], set()
        return left


unprinted = Unprinted()


def _for_all(hosts: Mapping[Fault, str]) -> Fault:
    """One warning for several that differ in the names of their `hosts`."""
    first, *others = hosts
    also = f"; the same on {', '.join(hosts[note] for note in others)}" if others else ""
    return replace(first, message=first.message + also, hint="\n".join({note.hint: None for note in hosts}))
