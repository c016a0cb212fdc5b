"""Collects what a search for tasks finds, in bounded memory, and what it leaves out."""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from typing import Any

from rabbitry.messages.found import Found

# How many of the oldest messages of a queue in RabbitMQ are searched. To show the message at one place, a
# quorum queue walks past all older ones: twice the depth takes four times as long.
DEPTH = 5000
NO_MEMORY = "; RabbitMQ has too little free memory to deliver more at once"

# Shows how far the work is.
Tell = Callable[[str], None]
# An application, a state, and a queue or Redis.
Place = tuple[str, str, str]


@dataclass(frozen=True)
class Unsearched:
    """Messages of the application `app` that a search did not look at."""

    app: str
    what: str
    why: str


@dataclass
class Search:
    """Collects the results of a search for tasks by ID or part of the name (`wanted`). It keeps the oldest
    `most` for each application, state and queue.

    `unlisted` counts the others. `nameless` is the number of results without a task's name, and `longest`
    the length of the longest queue that was not searched to its end.

    Only a search that `is_deliberate` fetches messages where that may harm; another `has_spared` such queues.
    """

    wanted: str
    depth: int = DEPTH
    most: int = 20
    tell: Tell = lambda text: None
    is_deliberate: bool = False
    has_spared: bool = False
    fetched: int = 0
    unlisted: Counter[Place] = field(default_factory=Counter)
    unsearched: list[Unsearched] = field(default_factory=list)
    nameless: int = 0
    longest: int = 0
    _kept: dict[Place, deque[Found]] = field(default_factory=dict)
    _ids: set[tuple[Place, str]] = field(default_factory=set)

    def add(self, found: Found, newest_first: bool = False) -> None:
        """Add a task that was found. With `newest_first`, duplicates are skipped: such a search meets tasks
        again while their queue moves.
        """
        place = found.app, found.state, found.where
        kept = self._kept.setdefault(place, deque())
        if not newest_first:
            kept.append(found)
        elif (place, found.id) not in self._ids:
            kept.appendleft(found)
            self._ids.add((place, found.id))
        if len(kept) > self.most:
            self._ids.discard((place, kept.pop().id))
            self.unlisted[place] += 1

    def note_length(self, app: str, queue: str, seen: int, length: int, is_full: bool = False) -> None:
        """Record that a queue was not searched to its end, if only `seen` of its `length` messages were."""
        if seen < length:
            why = f"only its oldest {seen:,} were looked at" + (NO_MEMORY if is_full else "")
            self.unsearched.append(Unsearched(app, f"{length - seen:,} messages of queue {queue}", why))
            self.longest = max(self.longest, length if seen >= self.depth else 0)

    def found(self) -> list[Found]:
        """Return the tasks to list, grouped by application, state and queue."""
        return [task for kept in self._kept.values() for task in kept]

    def left_out(self) -> dict[str, Any]:
        """Return the fields `not_listed` and `not_searched` for the JSON output: what the search has only
        counted, and where it did not look.
        """
        return {
            "not_listed": [
                {"app": app, "state": state, "where": where, "number": number}
                for (app, state, where), number in self.unlisted.items()
            ],
            "not_searched": [asdict(place) for place in self.unsearched],
        }
