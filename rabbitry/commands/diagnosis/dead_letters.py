"""The command `dead-letters`: lists, resends or drops tasks that workers refused or never took."""

from __future__ import annotations

import json
import shlex
import textwrap
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import islice
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.errors import Fault, StackError, listed
from rabbitry.messages import results
from rabbitry.messages.access import open_clients
from rabbitry.messages.dead_letters import (
    DeadLetter,
    DeadLetters,
    Refused,
    open_dead_letters,
    with_dead_letter_queue,
)
from rabbitry.messages.signals import signals_deferred
from rabbitry.messages.spool import Spool, spool
from rabbitry.messages.task_message import plain
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment

HEAD = ("application", "id", "task", "reason", "queue", "age")
SUMMARY = ("application", "number", "task", "reason", "queue", "oldest")
# More dead letters than this are counted by task instead of listed one by one.
MOST_LINES = 50
# A longer list is printed as several tables.
TABLE_ROWS = 10_000
COMMAND = "./inv dead-letters"

Chosen = Spool[DeadLetter]
# The dead letters of each application, by its name.
Places = Mapping[str, DeadLetters]


@dataclass(frozen=True)
class Choice:
    """Which dead letters are meant: those with these identifiers, those of a task, or all of them."""

    ids: tuple[str, ...] = ()
    task: str = ""
    every: bool = False
    app: str = ""

    def __contains__(self, letter: DeadLetter) -> bool:
        return (not self.ids or letter.id in self.ids) and self.task in ("", letter.task)

    @property
    def words(self) -> str:
        """The command-line arguments that select these dead letters, for a hint."""
        task = ["--task", self.task] if self.task else []
        app = ["--app", self.app] if self.app else []
        return shlex.join([*self.ids, *task, *(["--all"] if self.every else []), *app])


def dead_letters(
    environment: Environment,
    id: str = "",
    *,
    task: str = "",
    all: bool = False,
    app: str = "",
    show: bool = False,
    send: bool = False,
    drop: bool = False,
    yes: bool = False,
    as_json: bool = False,
) -> int:
    """List the chosen dead letters or `show` them whole; `send` them to where they came from; `drop` them.

    The exit code is 1 when one of them could not be sent, or not be looked at. StackError for an unknown
    identifier.

    --id, -d: only the dead letters with these task IDs; you can omit `--id` itself
    --task, -t: only the dead letters of the task with this name
    --all, -a: select all dead letters
    --app, -p: only this application's dead letters; in a project's folder, the default is that project
    --show, -s: print each message in full, with its error if that was recorded
    --send: send each message back to its queue; if it has expired, its expiry time is removed
    --drop: delete the messages, after confirmation
    --yes, -y: do not ask for confirmation
    --json, -j: print the dead letters as JSON
    """
    app = environment.app(app)
    choice = Choice(tuple(id.split()), task, all, app)
    _check(choice, show=show, send=send, drop=drop)
    stack = current(environment)
    abilities.require(environment, "dead letters", stack, app=app)
    with ExitStack() as held:
        applications = held.enter_context(open_clients(environment, stack, app))
        places = {
            one.stack.app.name: held.enter_context(open_dead_letters(one))
            for one in with_dead_letter_queue(applications)
        }
        chosen: Chosen = held.enter_context(spool(environment.state))
        is_whole = _choose(places, choice, chosen, with_messages=show or send)
        if send:
            code = _send(environment, places, chosen, as_json)
        elif drop:
            code = _drop(places, chosen, choice, yes, as_json)
        elif show:
            code = _show(places, chosen, as_json)
        else:
            code = _list(chosen, choice, len(places) > 1, as_json)
    if not (send or drop) and (fetched := sum(place.held.seen for place in places.values())):
        report.note(f"\nfetched and returned: {fetched:,} dead letters")
    return code if is_whole else 1


def _choose(places: Places, choice: Choice, chosen: Chosen, with_messages: bool) -> bool:
    """Read the dead letters of all applications, and add those that match `choice` to `chosen`. Returns False
    if some could not be read; raises StackError for an ID that was not found.
    """
    unknown = dict.fromkeys(choice.ids)

    def visit(letter: DeadLetter) -> None:
        if letter in choice:
            unknown.pop(letter.id, None)
            chosen.add(letter if with_messages else letter.without_message())

    with report.progress() as progress:
        for place in places.values():
            place.visit_all(visit, progress.tell)
    shortfalls = [text for place in places.values() if (text := place.shortfall())]
    for text in shortfalls:
        report.note(text + "\n")
    if unknown:
        among = " among those that were looked at" if shortfalls else ""
        raise StackError(f"there is no dead letter {listed(unknown)}{among}", COMMAND)
    return not shortfalls


def _check(choice: Choice, *, show: bool, send: bool, drop: bool) -> None:
    """StackError for options that contradict each other."""
    chosen = {"--show": show, "--send": send, "--drop": drop}
    given = [name for name, value in chosen.items() if value]
    if len(given) > 1:
        raise StackError(f"`{given[0]}` and `{given[1]}` exclude each other", f"{COMMAND} --help")
    if choice.every and (choice.ids or choice.task):
        raise StackError("`--all` chooses every dead letter, but others are named", f"{COMMAND} --help")
    if given and not (choice.ids or choice.task or choice.every):
        raise StackError(f"`{given[0]}` does not say which dead letters", COMMAND)


def _list(chosen: Chosen, choice: Choice, several: bool, as_json: bool) -> int:
    now = time.time()
    if as_json:
        _document("letters", (letter.document() for letter in chosen))
    elif not chosen:
        report.line("no dead letters" + (f" of the task `{choice.task}`" if choice.task else ""))
    elif len(chosen) > MOST_LINES and not choice.task:
        _table(SUMMARY, summary(chosen, now), several)
        report.note(f"\none by one: {COMMAND} --task NAME")
    else:
        rows = ((letter.app, letter.id, *_kind(letter)[1:], _age(letter.died, now)) for letter in chosen)
        while part := list(islice(rows, TABLE_ROWS)):
            _table(HEAD, part, several)
    return 0


def summary(letters: Iterable[DeadLetter], now: float) -> list[tuple[str, ...]]:
    """Return table rows that count the dead letters by application, task, reason and queue; the most frequent
    first.
    """
    numbers: Counter[tuple[str, ...]] = Counter()
    oldest: dict[tuple[str, ...], float] = {}
    for letter in letters:
        kind = _kind(letter)
        numbers[kind] += 1
        oldest[kind] = min(letter.died, oldest.get(kind, letter.died))
    kinds = sorted(numbers, key=lambda kind: (-numbers[kind], kind))
    return [(kind[0], str(numbers[kind]), *kind[1:], _age(oldest[kind], now)) for kind in kinds]


def _kind(letter: DeadLetter) -> tuple[str, ...]:
    return letter.app, letter.task or "-", letter.reason or "-", letter.queue or "-"


def _age(died: float, now: float) -> str:
    return age(now - died) if died else "-"


def _table(head: Sequence[str], rows: Sequence[Sequence[str]], several: bool) -> None:
    """Print a table, whose first column is only needed for several applications."""
    first = 0 if several else 1
    report.table([row[first:] for row in rows], head[first:])


def _document(key: str, items: Iterable[object]) -> None:
    """Print a JSON document with `items` as a list under `key`, one item at a time, so that a long list need
    not be in memory. The format is that of `report.document`.
    """
    report.foreign(f'{{\n  "schema": 1,\n  "{key}": [')
    last = ""
    for item in items:
        if last:
            report.foreign(last + ",")
        last = textwrap.indent(json.dumps(item, indent=2), "    ")
    report.foreign(f"{last}\n  ]\n}}".removeprefix("\n"))


def _show(places: Places, chosen: Chosen, as_json: bool) -> int:
    if as_json:
        _document("letters", _full_documents(places, chosen))
        return 0
    for document in _full_documents(places, chosen):
        traceback = document.pop("traceback")
        report.foreign(json.dumps(document, indent=2, ensure_ascii=False))
        if traceback:
            report.foreign(traceback.rstrip())
    return 0


def _full_documents(places: Places, chosen: Chosen) -> Iterator[dict[str, Any]]:
    """Yield each chosen dead letter in full, for `--show`: with its message, and with the error and traceback
    from its task's result.
    """
    for letter in chosen:
        message, record = letter.message, results.record(places[letter.app].clients, letter.id)
        yield {
            **letter.document(),
            "error": results.error(record),
            "traceback": str(record.get("traceback") or ""),
            "headers": plain(message.headers),
            "properties": plain(message.properties),
            "body": message.content,
        }


def _send(environment: Environment, places: Places, chosen: Chosen, as_json: bool) -> int:
    for place in places.values() if chosen else ():
        # During an alarm the broker takes messages, but does not confirm them.
        place.clients.check_alarms()
    queues: Counter[str] = Counter()
    refused: Counter[str] = Counter()
    with spool(environment.state) as sent:
        try:
            with report.progress() as progress:
                for number, letter in enumerate(chosen):
                    progress.tell(f"Sending: {number:,} of {len(chosen):,}")
                    with signals_deferred():
                        try:
                            places[letter.app].send(letter)
                            sent.add(letter.id)
                            queues[letter.queue] += 1
                        except Refused as error:
                            refused[str(error)] += 1
        finally:
            if as_json:
                _document("sent", sent)
            else:
                numbers = ", ".join(f"{number} to {name}" for name, number in queues.items())
                report.line(f"sent again: {numbers or 'none'}")
    for why, number in refused.items():
        fault = Fault(f"{number} of the dead letters stay: {why}", "./inv status")
        report.note("\n" + report.block(fault))
    return 1 if refused else 0


def _drop(places: Places, chosen: Chosen, choice: Choice, yes: bool, as_json: bool) -> int:
    whose = f" of {listed(dict.fromkeys(letter.app for letter in chosen))}" if len(places) > 1 else ""
    if chosen:
        report.note(f"This drops {len(chosen)} dead letters{whose}; their tasks are lost.")
    if chosen and not yes and not report.confirm("Drop them?"):
        raise StackError("nothing was dropped", f"{COMMAND} --drop {choice.words} --yes")
    dropped = 0
    try:
        with report.progress() as progress, signals_deferred() as signals:
            for letter in chosen:
                if signals:
                    break
                progress.tell(f"Dropping: {dropped:,} of {len(chosen):,}")
                places[letter.app].drop(letter)
                dropped += 1
    finally:
        if as_json:
            _document("dropped", (letter.id for letter in islice(chosen, dropped)))
        else:
            report.line(f"dropped: {dropped}")
    return 0
