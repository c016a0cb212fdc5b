"""Something that is wrong at one look, and which of such things are the cause of others."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

# As many as make a trouble for `doctor`.
DEAD_LETTERS, MANY_DEAD_LETTERS = "celery/dead_letters", 100
# Those of `doctor`, by its slugs: a cause hides what follows from it. tests/unit compares both.
WORKERS = ("celery/worker_down", "celery/no_answer")
CLIENTS = (*WORKERS, "flower/down", "beat/down")
# A broker that takes no messages keeps ticks from being sent, a Redis that takes no writes from being noted.
BLOCKED = ("celery/no_answer", "beat/none_active")
FOLLOWING = {
    "rabbitmq/node_down": ("rabbitmq/member_missing", *CLIENTS),
    "redis/server_down": CLIENTS,
    "rabbitmq/resource_alarm": BLOCKED,
    "redis/misconf": BLOCKED,
    "redis/out_of_memory": BLOCKED,
    "beat/down": ("beat/none_active",),
    "beat/frozen": ("beat/none_active",),
    "celery/worker_down": ("celery/no_answer", "celery/queue_not_consumed"),
    "celery/worker_frozen": ("celery/no_answer", "celery/queue_not_consumed"),
    "celery/no_answer": ("celery/queue_not_consumed",),
}


@dataclass(frozen=True)
class Condition:
    """A trouble by its slug in `doctor`, which is told when it has lasted for `patience` seconds.

    `subject` tells two with the same slug apart: a service, a queue, a node. `wrong` is one sentence and
    `command` mends it. `stalled` is the service of a worker that a restart gets going again. Nothing follows
    yet from what is only `near`.
    """

    slug: str
    subject: str
    wrong: str
    command: str
    patience: float
    stalled: str = ""
    near: bool = False

    @property
    def key(self) -> str:
        """The same at each look, also when the sentence has other numbers."""
        return f"{self.slug} {self.subject}"


def hidden(slugs: Iterable[str]) -> set[str]:
    """The slugs of all troubles that follow from these, directly or through others."""
    found: set[str] = set()
    waiting = list(slugs)
    while waiting:
        new = set(FOLLOWING.get(waiting.pop(), ())) - found
        found |= new
        waiting += new
    return found


def follows(slug: str, subject: str, conditions: Iterable[Condition]) -> bool:
    """Whether one of the conditions is the cause of this trouble.

    A server's trouble reaches everything; that of a worker, beat or Flower only itself and queues.
    """
    return any(
        one.slug != slug
        and not one.near
        and slug in hidden([one.slug])
        and (one.subject == subject or not one.subject.startswith("stack-") or subject.startswith("queue "))
        for one in conditions
    )


def causes(conditions: Iterable[Condition]) -> list[Condition]:
    """The conditions that follow from no other one."""
    every = list(conditions)
    return [one for one in every if not follows(one.slug, one.subject, every)]
