"""Records why the last `up` failed, or that it did not end, so that other commands can report it."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager

from rabbitry.errors import Fault, StackError
from rabbitry.stack import at_work
from rabbitry.stack.environment import Environment

NAME = "failed-up.json"


@contextmanager
def recorded(environment: Environment, check: bool = False) -> Iterator[Callable[[], None]]:
    """Wrap a run of `up`: save its error for later commands if the block fails, and delete the saved error if
    it succeeds. With `check` neither is done.

    The block gets a function and calls it when `up` begins its work. This records that `up` has not ended,
    because a process that is killed cannot do it. A refusal before that, as by sudo, is no failed `up`.
    """
    begun, mark = False, ExitStack()

    def begin() -> None:
        nonlocal begun
        if not begun and not check:
            environment.prepare()
            mark.enter_context(at_work.marked(environment, "up"))
            _write(environment, [Fault("it has not finished", "./inv up")], ended=False)
        begun = True

    try:
        yield begin
    except StackError as error:
        if begun and not check:
            _write(environment, error.faults)
        raise
    else:
        if not check:
            forget(environment)
    finally:
        mark.close()


def forget(environment: Environment) -> None:
    """Remove the record of a failed `up`, once the stack is as the inventory describes it."""
    (environment.state / NAME).unlink(missing_ok=True)


def _write(environment: Environment, faults: Sequence[Fault], *, ended: bool = True) -> None:
    environment.prepare()
    stored = [{"message": fault.message, "hint": fault.hint, "detail": fault.log} for fault in faults]
    document = {"schema": 1, "time": time.time(), "ended": ended, "faults": stored}
    descriptor = os.open(environment.state / NAME, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        json.dump(document, stream)


def faults(environment: Environment) -> list[Fault]:
    """Why the last `up` failed, with the time in the first fault; empty when it succeeded."""
    try:
        document = json.loads((environment.state / NAME).read_text(encoding="utf-8"))
        recorded = [
            Fault(fault["message"], fault["hint"], tuple(fault["detail"])) for fault in document["faults"]
        ]
        at = time.strftime("%H:%M on %d %B", time.localtime(document["time"]))
        ended = document.get("ended", True)
        if not ended and any(change.command == "up" for change in at_work.changes(environment)):
            return []
    except (OSError, ValueError, KeyError, TypeError):
        return []
    first, *more = recorded
    result = f"failed at {at}: {first.message}" if ended else f"started at {at} and has not finished"
    return [Fault(f"the last `up` {result}", first.hint, first.log), *more]
