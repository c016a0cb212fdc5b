"""Tasks that did not run, and wait among the dead letters for somebody to look at them."""

from __future__ import annotations

from ...messages.durations import age
from ...stack.model import Stack
from .. import work
from ..evidence import Evidence
from ..finding import QUEUE, Finding
from ..limits import KEPT_DEAD_LETTERS, NEARLY_FULL, NEW_DEAD_LETTER, dead_letter_bytes

SLUG = "celery/dead_letters"


def sentence(stack: Stack, count: int) -> str:
    """The message that says that `count` tasks did not run, and in which dead-letter queue they are."""
    tasks = (
        "1 task did not run, and is a dead letter"
        if count == 1
        else f"{count} tasks did not run, and are dead letters"
    )
    return f"{tasks} in {_where(stack)}"


def dead_letters(stack: Stack, evidence: Evidence) -> Finding | None:
    """The queue of dead letters has many messages."""
    count = work.dead_letters(stack.app, evidence)
    if count < stack.alerts.dead_letters or not _is_judged(stack, evidence):
        return None
    return Finding(sentence(stack, count), subject=_subject(stack))


def new_dead_letters(stack: Stack, evidence: Evidence) -> Finding | None:
    """New dead letters have arrived within the last minutes, according to the watcher's samples."""
    seen = evidence.status.queue_history.new_dead_letters.get(stack.app.vhost, 0)
    count = min(seen, work.dead_letters(stack.app, evidence))
    if count < stack.alerts.new_dead_letters or not _is_judged(stack, evidence):
        return None
    tasks = "1 new dead letter" if count == 1 else f"{count:,} new dead letters"
    return Finding(f"{tasks} within {age(NEW_DEAD_LETTER)} in {_where(stack)}", subject=_subject(stack))


def dead_letters_full(stack: Stack, evidence: Evidence) -> Finding | None:
    """The dead-letter queue is at or near its limit, or has no limit and has reached the default limit's
    size.
    """
    limit, count = stack.app.dead_letter_limit, work.dead_letters(stack.app, evidence)
    queue = evidence.broker.queues_of(stack.app.vhost).get(stack.app.dead_letters)
    if queue is None or not _is_judged(stack, evidence):
        return None
    start, subject = f"{_where(stack)} is full, with {count:,} dead letters", _subject(stack)
    if not limit:
        lines = (
            f"stack_dead_letter_limit: {KEPT_DEAD_LETTERS}   # deletes the oldest dead letters beyond that"
        )
        wrong = f"{start}: it has no limit, and fills the broker's disk"
        return Finding(wrong, subject=subject, lines=lines) if count >= KEPT_DEAD_LETTERS else None
    variable = ("`stack_dead_letter_limit` sets this limit",)
    if count >= NEARLY_FULL * limit:
        return Finding(f"{start}: RabbitMQ deletes the oldest beyond {limit:,}", variable, subject=subject)
    if queue.bytes >= NEARLY_FULL * (most := dead_letter_bytes(limit)):
        wrong = f"{start}: RabbitMQ deletes the oldest beyond {most / 2**30:.1f} GiB"
        return Finding(wrong, variable, subject=subject)
    return None


def _is_judged(stack: Stack, evidence: Evidence) -> bool:
    return evidence.speaks_for(stack) and not stack.alerts.ignores(stack.app.dead_letters)


def _where(stack: Stack) -> str:
    return f"the queue `{stack.app.dead_letters}` of the vhost `{stack.app.vhost}`"


def _subject(stack: Stack) -> str:
    return f"{QUEUE}{stack.app.dead_letters} of {stack.app.vhost}"
